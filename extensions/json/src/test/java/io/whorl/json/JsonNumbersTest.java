package io.whorl.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JsonNumbersTest {
    private static final BigDecimal PRECISE = new BigDecimal("0.30000000000000000007");

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Reading.class, name = "reading"))
    interface Sample {}

    record Reading(Object value, long count) implements Sample {}

    record Loose(Object any, Number number, Map<String, Object> row) {}

    record Whole(byte b, Short s, int i, Integer boxed, long l, BigInteger big, long[] array, OptionalLong maybe) {}

    private static <T> T read(MapperKind mapper, Class<T> type, String json) {
        return mapper.codec(type).decode(json.getBytes(UTF_8));
    }

    @ParameterizedTest
    @EnumSource
    void an_untyped_number_keeps_its_digits(MapperKind mapper) {
        Loose loose = new Loose(PRECISE, new BigDecimal("1E+400"), Map.of("prices", List.of(PRECISE, 19.99)));
        assertThat(mapper.roundTrip(Loose.class, loose)).isEqualTo(loose);
    }

    @ParameterizedTest
    @EnumSource
    void a_number_keeps_its_digits_before_a_type_id(MapperKind mapper) {
        assertThat(read(mapper, Sample.class, "{\"value\":" + PRECISE + ",\"count\":1,\"kind\":\"reading\"}"))
                .isEqualTo(new Reading(PRECISE, 1));
    }

    @Test
    void a_number_in_a_tree_keeps_its_digits() {
        assertThat(read(MapperKind.DEFAULT, JsonNode.class, "[" + PRECISE + "]")
                        .get(0)
                        .decimalValue())
                .isEqualTo(PRECISE);
    }

    @ParameterizedTest
    @EnumSource
    void a_stored_double_is_read_as_a_double(MapperKind mapper) {
        List<Double> doubles = new Random(1)
                .longs(500)
                .mapToDouble(Double::longBitsToDouble)
                .filter(Double::isFinite)
                .boxed()
                .toList();

        assertThat(mapper.roundTrip(Object.class, doubles)).isEqualTo(doubles);
        // Java 17 writes the first of these, and Java 19 the second.
        assertThat(read(mapper, Object.class, "[1.9999999999999998E23, 2.0E23, 19.90, -0.0]"))
                .isEqualTo(List.of(2e23, 2e23, 19.9, -0.0));
    }

    @ParameterizedTest
    @EnumSource
    void a_fraction_is_not_read_as_an_integer(MapperKind mapper) {
        for (String field : List.of("b", "s", "i", "boxed", "l", "big", "array", "maybe")) {
            String json = "{\"" + field + "\":" + (field.equals("array") ? "[19.99]" : "19.99") + "}";
            assertThatThrownBy(() -> read(mapper, Whole.class, json), field)
                    .hasMessageContainingAll(" at /" + field, "has a fraction")
                    .hasMessageNotContaining("19.99");
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_big_integer_rejects_only_its_own_fraction(MapperKind mapper) {
        record Mixed(BigDecimal price, BigInteger count) {}

        assertThat(read(mapper, Mixed.class, "{\"price\":19.99,\"count\":2.0}"))
                .isEqualTo(new Mixed(new BigDecimal("19.99"), BigInteger.TWO));
        assertThatThrownBy(() -> read(mapper, BigInteger.class, "19.99")).hasMessageContaining("has a fraction");
    }

    @ParameterizedTest
    @EnumSource
    void a_number_above_127_is_not_read_as_a_negative_byte(MapperKind mapper) {
        assertThat(read(mapper, Whole.class, "{\"b\":-56}").b()).isEqualTo((byte) -56);
        assertThatThrownBy(() -> read(mapper, Whole.class, "{\"b\":200}"))
                .hasMessageContainingAll(" at /b", "above 127");
    }

    @ParameterizedTest
    @EnumSource
    void a_whole_double_is_read_as_an_integer(MapperKind mapper) {
        Whole whole = read(mapper, Whole.class, "{\"i\":19.0,\"l\":1.5E10,\"big\":2.0}");
        assertThat(List.of(whole.i(), whole.l(), whole.big())).isEqualTo(List.of(19, 15_000_000_000L, BigInteger.TWO));
    }
}
