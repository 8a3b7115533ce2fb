package io.whorl.backup.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Conflicts;
import io.whorl.support.Waits;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MirrorGuardTest {
    private final Whorl source =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(1).start();
    private final Whorl spare =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(1).start();
    private final MirrorGuard guard = new MirrorGuard(source, spare, true);

    @AfterEach
    void close() {
        source.close();
        spare.close();
    }

    @BeforeEach
    void fill() {
        carts(source).put("alice", "book");
        carts(spare).put("bob", "pen");
    }

    private static Bucket<String, String> carts(Whorl whorl) {
        return whorl.bucket("carts", Codec.utf8(), Codec.utf8());
    }

    @Test
    void an_overwrite_does_not_extend_to_a_new_bucket_of_the_same_name() {
        BucketClaim claim = new BucketClaim(guard, "carts", new CheckpointStore(spare, "carts"));

        source.dropBucket("carts");
        carts(source).put("carol", "cup");

        assertThat(claim.bucketsAreUnchanged()).isFalse();
        assertThatThrownBy(() -> guard.check("carts")).hasMessageContaining("has been dropped since");
    }

    @Test
    void an_overwrite_ends_when_the_spare_is_current() {
        String sourceId = guard.check("carts");
        String spareId = spare.bucketIds().get("carts");
        assertThat(guard.isOverwriting("carts", sourceId, spareId)).isTrue();

        guard.onCurrent("carts");

        assertThat(guard.isOverwriting("carts", sourceId, spareId)).isFalse();
    }

    @Test
    void siblings_are_not_mirrored_into_a_bucket_that_would_drop_them() {
        source.createBucket("orders", BucketOptions.defaults());
        spare.createBucket(
                "orders",
                BucketOptions.builder().conflicts(Conflicts.LAST_WRITE_WINS).build());

        assertThatThrownBy(() -> guard.check("orders")).hasMessageContaining("another conflict policy");
    }

    @Test
    void a_bucket_is_not_mirrored_in_both_directions_at_once() {
        CheckpointStore opposite = new CheckpointStore(source, "carts");
        opposite.claim(spare.bucketIds().get("carts"), source.bucketIds().get("carts"), 0, true);
        source.locks(CheckpointStore.LOCKS).acquire("carts", Duration.ofHours(1), Duration.ZERO);

        assertThatThrownBy(() -> guard.check("carts")).hasMessageContaining("opposite direction");
    }
}
