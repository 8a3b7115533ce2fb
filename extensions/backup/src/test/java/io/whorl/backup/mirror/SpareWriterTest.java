package io.whorl.backup.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.WriteOptions;
import io.whorl.support.Waits;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SpareWriterTest {
    private final Whorl source =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(1).start();
    private final Whorl spare =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(1).start();

    @AfterEach
    void close() {
        source.close();
        spare.close();
    }

    private static Bucket<String, String> carts(Whorl whorl) {
        return whorl.bucket("carts", Codec.utf8(), Codec.utf8());
    }

    private static Counters<String> visits(Whorl whorl) {
        return whorl.counters("visits", Codec.utf8());
    }

    @Test
    void an_expiry_that_an_application_has_extended_in_the_spare_is_not_shortened() {
        carts(source).put("alice", "book", Duration.ofHours(1));
        copy("carts");
        carts(spare).touch("alice", Duration.ofHours(9));
        carts(source).touch("alice", Duration.ofHours(2));

        assertBlocks("carts");
    }

    @Test
    void a_counter_that_an_application_has_deleted_in_the_spare_does_not_come_back() {
        visits(source).add("home", 1);
        copy("visits");
        visits(spare).delete("home");

        assertBlocks("visits");
    }

    @Test
    void a_block_holds_for_later_sessions_until_the_source_has_the_value() {
        carts(source).put("alice", "book");
        new CheckpointStore(spare, "carts").save(claim("carts").checkpoint.withLedger(true));
        carts(spare).put("alice", "lamp");
        assertBlocks("carts");

        assertThatThrownBy(() -> claim("carts")).hasMessageContaining("no mirror has made");

        carts(source).put("alice", "lamp");
        assertThat(claim("carts").ledger.blockingKey()).isEmpty();
    }

    @Test
    void a_permanent_value_does_not_get_the_default_expiry_of_the_spare() {
        spare.createBucket(
                "carts",
                BucketOptions.builder().expireAfter(Duration.ofHours(1)).build());
        carts(source).put("alice", "book");

        copy("carts");

        assertThat(carts(spare).get("alice")).contains("book");
        assertThat(carts(spare).fetch("alice").expiry()).isEmpty();
    }

    @Test
    void writes_need_a_majority_even_if_the_bucket_asks_for_one_copy() {
        source.createBucket("carts", BucketOptions.builder().writeQuorum(1).build());

        assertThat(claim("carts").spare.writing())
                .isEqualTo(WriteOptions.quorum(2).strict());
    }

    private BucketClaim claim(String bucket) {
        return new BucketClaim(new MirrorGuard(source, spare, false), bucket, new CheckpointStore(spare, bucket));
    }

    private void copy(String bucket) {
        BucketClaim claim = claim(bucket);
        claim.writer.write(claim.source.page(Optional.empty()).copies(), new HealthySession());
    }

    private void assertBlocks(String bucket) {
        assertThatThrownBy(() -> copy(bucket)).hasMessageContaining("no mirror has made");
    }

    private final class HealthySession implements SpareWriter.WriteRules {
        @Override
        public void requireLock() {}

        @Override
        public long sourceMillis() {
            return source.clusterTime().toEpochMilli();
        }

        @Override
        public boolean isForced(KeyCopy wanted, LedgerEntry entry) {
            return false;
        }

        @Override
        public boolean mayBeLastCopy(KeyCopy wanted, LedgerEntry entry) {
            return false;
        }

        @Override
        public boolean hasUncertainWrites() {
            return false;
        }
    }
}
