package io.whorl.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.replica.LocalWriteResult;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.index.UnseenContextPage;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.testing.ReplicaPairFixture;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaStoreTest extends ReplicaPairFixture {

    @Test
    void a_sync_from_before_a_quarantine_vouches_for_nothing() {
        replica.write(KEY, PUT, 1);
        DotSet syncing = replica.syncing();

        replica.maintenance().onEntriesLost();
        replica.markDurable(syncing);

        assertThat(replica.durable().isEmpty()).isTrue();
    }

    @Test
    void a_page_that_a_full_disk_has_rejected_does_not_count_as_deleted() {
        LocalWriteResult write = peer.write(KEY, PUT, 1);
        rejectByFullDisk(this::stream);

        receive(write);

        assertThat(replica.current(KEY).has(write.dot())).isTrue();
    }

    @Test
    void a_rollback_brings_back_no_pruned_log_entry() {
        replica.write(KEY, PUT, 1);
        replica.maintenance().cutLog(0);

        rejectByFullDisk(() -> replica.write(OTHER_KEY, PUT, 2));

        assertThat(replica.logged().isEmpty()).isTrue();
    }

    @Test
    void a_rollback_forgets_an_origin_that_was_not_stored() {
        replica.store().origin(5, new WriteBatch());

        replica.store().undo();

        assertThat(replica.store().storedOrigin()).isZero();
    }

    @Test
    void no_lock_free_read_sees_a_record_before_its_seen_set() {
        List<Record> reads = new ArrayList<>();
        storage.onApply = () -> reads.add(replica.store().lockFreeReader().read(KEY, false));

        replica.write(KEY, PUT, 1);

        assertThat(reads).hasSize(1).containsOnlyNulls();
    }

    @Test
    void a_replica_that_has_only_a_context_is_not_untouched() {
        receiveContext(KEY);

        assertThat(replica.isUntouched()).isFalse();
    }

    @Test
    void a_replica_that_has_only_streamed_records_is_not_untouched() {
        peer.write(KEY, PUT, 1);

        stream();

        assertThat(replica.isUntouched()).isFalse();
    }

    @Test
    void an_empty_replica_that_is_behind_is_not_untouched() {
        replica.markBehind("it lacks writes");

        assertThat(replica.isUntouched()).isFalse();
    }

    @Test
    void a_context_that_has_grown_is_pushed_again() {
        receiveContext(KEY);
        long pushed = replica.store().lastOwnContext();

        receiveContext(KEY);

        assertThat(contextsAfter(pushed).entries()).hasSize(1);
    }

    @Test
    void the_next_page_of_contexts_begins_where_the_last_one_was_full() {
        receiveContext(KEY);
        receiveContext(OTHER_KEY);

        assertThat(contextsAfter(contextsAfter(0).upTo()).entries())
                .extracting(ReplicaMessage.KeyedRecord::key)
                .containsExactly(OTHER_KEY);
    }

    @Test
    void a_retirement_keeps_the_checkpoints_of_other_actors() {
        receive(peer.write(KEY, PUT, 1));
        Dot own = replica.write(KEY, PUT, 2).dot();
        replica.maintenance().cutLog(0);

        retirePeer();
        restart();

        assertThat(replica.seen().contains(own)).isTrue();
    }

    @Test
    void an_unreadable_retirement_mark_quarantines_the_replica() {
        replica.write(KEY, PUT, 1);
        retirePeer();
        for (boolean second : List.of(false, true)) {
            storage.entries(Space.META).get(new ByteKey(ReplicaKeys.retirement(ID, second)))[1] ^= 4;
        }

        restart();

        assertThat(replica.isReadable()).isFalse();
    }

    /** Merges a new delete without its dot, as read repair does. */
    private void receiveContext(byte[] key) {
        replica.receive(new IncomingRecord(
                key, peer.write(key, Mutation.delete(), 1).excerpt().filled(), DotSet.empty()));
    }

    private UnseenContextPage contextsAfter(long number) {
        return replica.repair().unseenContexts(number, replica.store().lastOwnContext(), 1);
    }

    private void rejectByFullDisk(Runnable step) {
        storage.full = true;
        assertThatThrownBy(step::run).hasMessageContaining("are free");
        storage.full = false;
    }
}
