package io.whorl.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BuiltInCodecsTest {
    @Test
    void ints_round_trip_and_sort_numerically() {
        assertSortedAndReversible(Codec.int32(), List.of(Integer.MIN_VALUE, -256, -1, 0, 1, 256, Integer.MAX_VALUE));
    }

    @Test
    void instants_round_trip_and_sort_chronologically() {
        Instant epoch = Instant.EPOCH;
        assertSortedAndReversible(
                Codec.instant(),
                List.of(
                        Instant.MIN,
                        epoch.minusSeconds(1),
                        epoch.minusNanos(1),
                        epoch,
                        epoch.plusNanos(1),
                        epoch.plusSeconds(1),
                        Instant.MAX));
    }

    @Test
    void uuids_round_trip_and_sort_like_their_text() {
        assertSortedAndReversible(
                Codec.uuid(), List.of(new UUID(0, 0), new UUID(0, -1), new UUID(1, 0), new UUID(-1, -1)));
    }

    private static <T> void assertSortedAndReversible(Codec<T> codec, List<T> ascending) {
        List<byte[]> encoded = ascending.stream().map(codec::encode).toList();
        assertThat(encoded).isSortedAccordingTo(Arrays::compareUnsigned);
        assertThat(encoded.stream().map(codec::decode)).isEqualTo(ascending);
    }

    @Test
    void rejects_bytes_of_another_type() {
        assertThatThrownBy(() -> Codec.int32().decode(new byte[8])).hasMessage("expected 4 bytes of an int32, got 8");
        assertThatThrownBy(() -> Codec.uuid().decode(new byte[36])).hasMessage("expected 16 bytes of a UUID, got 36");
        assertThatThrownBy(() -> Codec.instant().decode(new byte[12])).hasMessage("the bytes are not an instant");
    }

    @Test
    void passes_on_a_checked_exception_as_a_cause() {
        Codec<URI> uris = Codec.ofChecked(
                uri -> Codec.utf8().encode(uri.toString()),
                bytes -> new URI(Codec.utf8().decode(bytes)));
        assertThat(uris.decode(uris.encode(URI.create("urn:a")))).isEqualTo(URI.create("urn:a"));
        assertThatThrownBy(() -> uris.decode(Codec.utf8().encode("not a URI")))
                .hasCauseInstanceOf(URISyntaxException.class);
    }

    @Test
    void text_round_trips_through_utf8() {
        for (String text : new String[] {"", "abc", "ü€", "𝄞", "\u0000", "?", "a\ufffd"}) {
            byte[] bytes = Codec.utf8().encode(text);
            assertThat(bytes).isEqualTo(text.getBytes(StandardCharsets.UTF_8));
            assertThat(Codec.utf8().decode(bytes)).isEqualTo(text);
        }
    }

    @Test
    void rejects_unpaired_surrogates_instead_of_replacing_them() {
        for (String text : new String[] {"\ud834", "a\udd1e", "\udd1e\ud834"}) {
            assertThatThrownBy(() -> Codec.utf8().encode(text))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("unpaired surrogate");
        }
    }

    @Test
    void rejects_invalid_utf8_instead_of_replacing_it() {
        byte[][] invalid = {
            {(byte) 0x80},
            {(byte) 0xc0, (byte) 0x80},
            {(byte) 0xe2, (byte) 0x82},
            {(byte) 0xed, (byte) 0xa0, (byte) 0x80}
        };
        for (byte[] bytes : invalid) {
            assertThatThrownBy(() -> Codec.utf8().decode(bytes))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("not UTF-8");
        }
    }

    @Test
    void a_long_is_eight_bytes_big_endian() {
        assertThat(Codec.int64().encode(258L)).containsExactly(0, 0, 0, 0, 0, 0, 1, 2);
        for (long value : new long[] {0, -1, Long.MIN_VALUE, Long.MAX_VALUE}) {
            assertThat(Codec.int64().decode(Codec.int64().encode(value))).isEqualTo(value);
        }
        assertThatThrownBy(() -> Codec.int64().decode(new byte[7]))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected 8 bytes");
    }

    @Test
    void a_codec_can_be_built_from_two_functions() {
        Codec<Integer> codec = Codec.of(number -> new byte[number], bytes -> bytes.length);
        assertThat(codec.decode(codec.encode(5))).isEqualTo(5);
        assertThatThrownBy(() -> Codec.of(null, bytes -> bytes)).isInstanceOf(NullPointerException.class);
        byte[] same = {1};
        assertThat(Codec.bytes().encode(same)).isSameAs(same);
    }
}
