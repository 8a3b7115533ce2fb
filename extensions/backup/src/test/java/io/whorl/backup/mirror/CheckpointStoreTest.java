package io.whorl.backup.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.BucketOptions;
import io.whorl.backup.mirror.MirrorCheckpoint.DueComparison;
import io.whorl.support.Waits;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckpointStoreTest {
    private final Whorl spare =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(1).start();
    private final CheckpointStore store = new CheckpointStore(spare, "carts");

    @AfterEach
    void close() {
        spare.close();
    }

    @Test
    void a_session_cannot_save_after_another_has_claimed_the_checkpoint() {
        MirrorCheckpoint first = save(DueComparison.NONE);
        MirrorCheckpoint second = store.claim("source", "spare", 0, true);

        assertThat(store.save(first.at("later", DueComparison.NONE))).isFalse();
        assertThat(store.read()).contains(second);
    }

    @ParameterizedTest
    @CsvSource({"other, spare", "source, other"})
    void a_position_is_not_used_for_other_buckets(String sourceId, String spareId) {
        save(DueComparison.NONE);

        assertThat(store.claim(sourceId, spareId, 0, true).token()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"NONE, UNVERIFIED", "AFTER_GAP, UNVERIFIED", "AFTER_LOST_WRITES, AFTER_LOST_WRITES"})
    void a_reset_discards_the_position_but_not_the_sign_of_a_loss(DueComparison before, DueComparison after) {
        store.reset(save(before));

        MirrorCheckpoint stored = store.read().orElseThrow();
        assertThat(stored.token()).isEmpty();
        assertThat(stored.comparison()).isEqualTo(after);
    }

    @Test
    void only_the_ledger_of_a_dropped_bucket_is_cleared() {
        spare.createBucket("carts", BucketOptions.defaults());
        WriteLedger carts = new WriteLedger(spare, "carts");
        WriteLedger orders = new WriteLedger(spare, "orders");
        carts.block(ByteBuffer.allocate(1));
        orders.block(ByteBuffer.allocate(1));

        store.clearLedger();
        assertThat(carts.blockingKey()).isPresent();

        spare.dropBucket("carts");
        store.clearLedger();
        assertThat(carts.blockingKey()).isEmpty();
        assertThat(orders.blockingKey()).isPresent();
    }

    private MirrorCheckpoint save(DueComparison due) {
        MirrorCheckpoint checkpoint = store.claim("source", "spare", 0, true).at("position", due);
        assertThat(store.save(checkpoint)).isTrue();
        return checkpoint;
    }
}
