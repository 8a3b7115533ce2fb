package io.whorl.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class CacheSegmentTest {
    private static final int HASH = 7;
    private static final byte[] KEY = {1, 2};

    private final CacheSegment segment = new CacheSegment(1 << 16, new CacheSegment.LengthLimits(16, 4));

    @Test
    void keys_with_the_same_hash_do_not_share_a_value() {
        segment.putIfUnchanged(KEY, HASH, new byte[] {3}, segment.version(HASH));

        assertThat(read(KEY)).containsExactly(3);
        assertThat(read(new byte[] {1, 9})).isNull();
        assertThat(read(new byte[] {1})).isNull();
    }

    @Test
    void a_read_that_begins_during_a_change_and_ends_after_it_is_not_cached() {
        segment.beginChange(KEY, HASH, 1);
        long version = segment.version(HASH);
        segment.endChange(KEY, HASH, 1, null);

        segment.putIfUnchanged(KEY, HASH, new byte[] {3}, version);

        assertThat(read(KEY)).isNull();
    }

    @Test
    void only_the_bytes_for_which_the_engine_has_vouched_are_returned_as_a_prefix() {
        byte[] damaged = new byte[100];
        segment.putIfUnchanged(KEY, HASH, damaged, segment.version(HASH));
        segment.putPrefixIfUnchanged(KEY, HASH, new byte[] {1, 2, 3, 4}, segment.version(HASH));
        assertThat(segment.getVouchedPrefix(KEY, HASH).bytes()).containsExactly(1, 2, 3, 4);

        segment.putIfUnchanged(KEY, HASH, damaged, segment.version(HASH));
        assertThat(segment.getVouchedPrefix(KEY, HASH)).isNull();
    }

    private byte[] read(byte[] key) {
        return segment.read(key, HASH, Arrays::copyOfRange);
    }
}
