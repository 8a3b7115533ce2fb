package io.whorl.core.store.field;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.whorl.api.IndexField;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TermCodecTest {
    private static final IndexField<Number> NUMBER = IndexField.number("");
    private static final IndexField<String> TEXT = IndexField.text("");
    private static final byte[] LOW_KEY = {0};
    private static final byte[] HIGH_KEY = {-1, -1};

    private static <T> void assertAscending(IndexField<T> field, List<T> terms) {
        for (int i = 1; i < terms.size(); i++) {
            byte[] lower = TermCodec.exact(field, terms.get(i - 1));
            byte[] higher = TermCodec.exact(field, terms.get(i));
            assertThat(Arrays.compareUnsigned(lower, higher)).as("%s", terms).isNegative();
            assertThat(Arrays.compareUnsigned(TermCodec.entry(lower, HIGH_KEY), TermCodec.entry(higher, LOW_KEY)))
                    .as("%s", terms)
                    .isNegative();
        }
    }

    @Test
    void entries_sort_by_term_whatever_their_keys() {
        assertAscending(TEXT, List.of("", "\0", "\0\0", "\1", "\2", "a", "a\0", "ab", "é", "\uffff", "😀"));
        assertAscending(
                IndexField.instant(""),
                List.of(
                        Instant.MIN,
                        Instant.EPOCH.minusNanos(1),
                        Instant.EPOCH,
                        Instant.ofEpochSecond(0, 1),
                        Instant.MAX));
        assertAscending(
                NUMBER,
                List.of(-1e300, Long.MIN_VALUE, -12, -1.25f, -1.2, 0, 1e-300, Long.MAX_VALUE - 1, Long.MAX_VALUE));
    }

    @Test
    void the_infinities_enclose_all_numbers() {
        assertAscending(
                NUMBER,
                List.of(
                        Float.NEGATIVE_INFINITY,
                        new BigDecimal("-9e29999"),
                        new BigDecimal("9e29999"),
                        Double.POSITIVE_INFINITY));
    }

    @Test
    void numbers_sort_like_their_decimal_values() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++) {
            BigDecimal first = BigDecimal.valueOf(random.nextInt(-300, 300), random.nextInt(-3, 4));
            BigDecimal second = BigDecimal.valueOf(random.nextInt(-300, 300), random.nextInt(-3, 4));
            assertThat(Integer.signum(
                            Arrays.compareUnsigned(TermCodec.exact(NUMBER, first), TermCodec.exact(NUMBER, second))))
                    .as("%s and %s", first, second)
                    .isEqualTo(first.compareTo(second));
        }
    }

    @Test
    void an_entry_keeps_its_stored_bytes_and_its_key() {
        byte[] entry = TermCodec.entry(TermCodec.exact(IndexField.instant(""), Instant.ofEpochSecond(258, 1)), LOW_KEY);
        assertThat(HexFormat.of().formatHex(entry))
                .isEqualTo("80" + "0101".repeat(5) + "010202" + "0101".repeat(3) + "0102" + "00" + "00");
        assertThat(TermCodec.keyOf(entry)).isEqualTo(LOW_KEY);
    }

    @Test
    void the_bounds_of_a_long_term_include_all_terms_that_are_cut_to_the_same_bytes() {
        byte[] bound = TermCodec.exact(TEXT, "x".repeat(256) + "m");
        byte[] below = TermCodec.entry(TermCodec.exact(TEXT, "x".repeat(256) + "a"), HIGH_KEY);
        byte[] above = TermCodec.entry(TermCodec.exact(TEXT, "x".repeat(256) + "z"), LOW_KEY);
        assertThat(below).hasSize(256 + 1 + HIGH_KEY.length);
        assertThat(Arrays.compareUnsigned(below, TermCodec.upperBound(bound))).isNegative();
        assertThat(Arrays.compareUnsigned(above, TermCodec.lowerBound(bound))).isPositive();
    }

    @Test
    void the_bounds_of_one_term_are_told_from_those_of_the_closest_two() {
        for (String text : List.of("", "a", "a\0", "\1", "x".repeat(255), "x".repeat(256), "x".repeat(300))) {
            byte[] term = TermCodec.exact(TEXT, text);
            byte[] to = TermCodec.upperBound(TermCodec.exact(TEXT, text + "\0"));
            assertThat(TermCodec.haveOneTerm(TermCodec.lowerBound(term), to)).isTrue();
            assertThat(TermCodec.haveOneTerm(TermCodec.entry(term, LOW_KEY), TermCodec.entry(term, HIGH_KEY)))
                    .isTrue();
            assertThat(TermCodec.haveOneTerm(TermCodec.lowerBound(term), null)).isFalse();
        }
        byte[] next = TermCodec.entry(TermCodec.exact(TEXT, "a\0"), LOW_KEY);
        assertThat(TermCodec.haveOneTerm(TermCodec.lowerBound(TermCodec.exact(TEXT, "a")), next))
                .isFalse();
    }

    @Test
    void rejects_a_number_that_json_cannot_have() {
        for (Number number : List.of(Double.NaN, Float.NaN, new BigDecimal("1e40000"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> TermCodec.exact(NUMBER, number))
                    .withMessageContaining("must be a decimal number");
        }
    }
}
