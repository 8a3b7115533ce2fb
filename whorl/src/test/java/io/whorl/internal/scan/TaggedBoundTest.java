package io.whorl.internal.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.internal.request.Encoding;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TaggedBoundTest {
    private static final long TAG = 42;

    private static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 255, 256, 1L << 56, -2})
    void a_version_without_tags_finds_the_bound_between_the_same_keys(long number) {
        byte[] ascending = new TaggedBound(Arrays.copyOf(key(number), Long.BYTES + 1), TAG).encode(false);
        byte[] descending = new TaggedBound(key(number), TAG).encode(true);

        assertThat(List.of(key(number - 1), descending, key(number), ascending, key(number + 1)))
                .isSortedAccordingTo(Arrays::compareUnsigned);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void decoding_restores_the_key_and_the_tag(boolean descending) {
        for (long number : new long[] {1, 255, 256, 1L << 56, -1}) {
            byte[] encoded = new TaggedBound(key(number), TAG).encode(descending);
            TaggedBound decoded = TaggedBound.decode(encoded, descending).orElseThrow();

            assertThat(decoded.key()).isEqualTo(key(number));
            assertThat(decoded.tag()).isEqualTo(TAG);
        }
    }

    @Test
    void a_plain_key_has_no_tag() {
        assertThat(TaggedBound.decode(key(7), false)).isEmpty();
        assertThat(TaggedBound.decode(new byte[64], false)).isEmpty();
    }

    @Test
    void a_key_that_leaves_no_space_for_a_tag_stays_as_it_is() {
        byte[] longest = new byte[Encoding.MAX_KEY_SIZE];

        assertThat(new TaggedBound(longest, TAG).encode(false)).isEqualTo(longest);
        assertThat(new TaggedBound(key(0), TAG).encode(true)).isEqualTo(key(0));
    }
}
