package io.whorl.core.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.version.MalformedBytesException.MalformationType;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the reader reads what the writer wrote, and rejects anything else. */
class ByteReaderTest {
    @Test
    void a_length_that_is_prefixed_afterwards_equals_one_written_in_advance() {
        for (int length : new int[] {0, 1, 127, 128, 16_383, 16_384}) {
            byte[] content = new Generators(length).bytes(length);
            ByteWriter out =
                    new ByteWriter(1).u8(7).raw(content).prefixLength(1).u8(9);
            assertThat(out.toByteArray())
                    .isEqualTo(new ByteWriter().u8(7).bytes(content).u8(9).toByteArray());
        }
        assertThatThrownBy(() -> new ByteWriter().prefixLength(1)).isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void text_is_utf8_on_both_sides_of_the_ascii_limit() {
        for (String text : List.of("", "Read", "\0\u007f", "a\u0080")) {
            byte[] bytes = new ByteWriter(0).text(text).toByteArray();
            assertThat(new ByteReader(bytes).bytes()).isEqualTo(text.getBytes(StandardCharsets.UTF_8));
            assertThat(new ByteReader(bytes).text()).isEqualTo(text);
        }
    }

    @Test
    void reads_what_was_written() {
        for (int seed = 0; seed < 2_000; seed++) {
            Generators generators = new Generators(seed);
            int small = generators.random().nextInt(256);
            int number = generators.random().nextInt();
            long big = generators.random().nextLong();
            long varint = big >>> generators.random().nextInt(64);
            byte[] bytes = generators.bytes(generators.random().nextInt(200));
            ByteWriter out = new ByteWriter(generators.random().nextInt(20));
            out.u8(small)
                    .i32(number)
                    .i64(big)
                    .varint(varint)
                    .bytes(bytes)
                    .text("größer 𝄞")
                    .raw(bytes);
            ByteReader in = new ByteReader(out.toByteArray());
            assertThat(out.size()).isEqualTo(in.remaining());
            assertThat(in.u8()).isEqualTo(small);
            assertThat(in.i32()).isEqualTo(number);
            assertThat(in.i64()).isEqualTo(big);
            assertThat(in.offset()).isEqualTo(13);
            assertThat(in.varint()).isEqualTo(varint);
            assertThat(in.bytes()).isEqualTo(bytes);
            assertThat(in.text()).isEqualTo("größer 𝄞");
            assertThat(in.raw(bytes.length)).isEqualTo(bytes);
            in.expectEnd();
        }
    }

    @Test
    void each_varint_has_exactly_one_encoding() {
        assertVarint(0, "00");
        assertVarint(127, "7f");
        assertVarint(128, "8001");
        assertVarint(300, "ac02");
        assertVarint(Long.MAX_VALUE, "ffffffffffffffff7f");
        assertVarint(-1, "ffffffffffffffffff01");
        assertRejected("8000", MalformationType.NOT_CANONICAL);
        assertRejected("ffffffffffffffffff02", MalformationType.NOT_CANONICAL);
        assertRejected("ffffffffffffffffff80", MalformationType.NOT_CANONICAL);
        assertRejected("ffffffffffffffffff00", MalformationType.NOT_CANONICAL);
        assertRejected("ff", MalformationType.TOO_SHORT);
        assertRejected("", MalformationType.TOO_SHORT);
    }

    @Test
    void a_range_of_an_array_is_read_like_a_whole_array() {
        ByteReader in = new ByteReader(new byte[] {9, 1, 2, 9}, 1, 3);
        assertThat(in.remaining()).isEqualTo(2);
        assertThat(in.u8()).isEqualTo(1);
        assertThat(in.offset()).isEqualTo(1);
        assertThatThrownBy(in::expectEnd)
                .isInstanceOf(MalformedBytesException.class)
                .hasMessageContaining("trailing bytes");
        assertThatThrownBy(in::i32).isInstanceOf(MalformedBytesException.class).hasMessageContaining("bytes left");
        assertThat(in.u8()).isEqualTo(2);
        in.expectEnd();
        assertThatThrownBy(in::u8).isInstanceOfSatisfying(MalformedBytesException.class, e -> {
            assertThat(e.kind()).isEqualTo(MalformationType.TOO_SHORT);
            assertThat(e).hasMessageContaining(" at byte 2;");
        });
        assertThatThrownBy(() -> new ByteReader(new byte[3], 2, 4)).isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void counts_and_limits_are_checked_before_use() {
        assertThat(new ByteReader(new byte[] {2, 0, 0, 0, 0}).count(2, "pairs")).isEqualTo(2);
        assertThatThrownBy(() -> new ByteReader(new byte[] {3, 0, 0, 0, 0}).count(2, "pairs"))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessageContaining("a count of 3 pairs at byte 0");
        assertThat(new ByteReader(new byte[] {9}).varint(9, "an epoch")).isEqualTo(9);
        assertThatThrownBy(() -> new ByteReader(new byte[] {9}).varint(8, "an epoch"))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessage("an epoch of 9 at byte 0; expected at most 8");
        assertThatThrownBy(() -> new ByteReader(new byte[] {5, 1, 2}).bytes())
                .isInstanceOf(MalformedBytesException.class)
                .hasMessageContaining("a count of");
        assertThatThrownBy(() -> new ByteReader(new byte[] {5, 1, 2}).text())
                .isInstanceOf(MalformedBytesException.class)
                .hasMessageContaining("a count of");
    }

    @Test
    void strings_must_be_valid_unicode() {
        for (String bytes : List.of("01ff", "02c080", "03eda080")) {
            assertThatThrownBy(() -> new ByteReader(HexFormat.of().parseHex(bytes)).text())
                    .isInstanceOf(MalformedBytesException.class)
                    .hasMessageContaining("UTF-8");
        }
        assertThatThrownBy(() -> new ByteWriter().text("\ud800"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("unpaired surrogate");
        assertThatThrownBy(() -> new ByteWriter().u8(256))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("between 0 and 255");
        assertThatThrownBy(() -> new ByteWriter().u8(-1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("between 0 and 255");
    }

    @Test
    void nothing_is_read_beyond_the_end_of_a_range() {
        byte[] bytes = {-1, 1};

        assertThatThrownBy(() -> new ByteReader(bytes, 0, 1).varint()).isInstanceOf(MalformedBytesException.class);
        assertThatThrownBy(() -> new ByteReader(bytes, 0, 1).raw(2)).isInstanceOf(MalformedBytesException.class);
    }

    private static void assertVarint(long value, String hex) {
        assertThat(HexFormat.of().formatHex(new ByteWriter().varint(value).toByteArray()))
                .isEqualTo(hex);
        assertThat(new ByteReader(HexFormat.of().parseHex(hex)).varint()).isEqualTo(value);
    }

    private static void assertRejected(String hex, MalformationType kind) {
        assertThatThrownBy(() -> new ByteReader(HexFormat.of().parseHex(hex)).varint())
                .as(hex)
                .isInstanceOfSatisfying(
                        MalformedBytesException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }
}
