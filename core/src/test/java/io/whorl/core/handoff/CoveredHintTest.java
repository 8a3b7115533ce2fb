package io.whorl.core.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.HintMessage;
import io.whorl.core.message.HintMessage.Hint;
import io.whorl.core.message.Message;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest.WriteRequest;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which hints may be skipped or discarded. */
class CoveredHintTest extends OnePartitionFixture {
    private final Dot dot = HintFixtures.dot(1);
    private final Record value = HintFixtures.record(dot, "v");

    private Replica startWithSeenDot() {
        start(2, BucketOptions.defaults());
        deliverOnly();
        Replica replica = replica(nodes.get(0));
        replica.receive(new IncomingRecord(KEY, value, DotSet.of(dot)));
        return replica;
    }

    private Message handoff(Record record, DotSet announced) {
        return new HintMessage.HandoffRequest(
                1, replicaId(), bucket.fingerprint(), List.of(new Hint(KEY, record, announced, 1)));
    }

    @Test
    void an_unseen_sibling_of_a_seen_write_is_stored() {
        Replica replica = startWithSeenDot();
        send(
                nodes.get(0),
                handoff(
                        value.join(HintFixtures.record(
                                FOREIGN_WRITE.dots().iterator().next(), "w")),
                        DotSet.of(dot)));

        assertThat(HintFixtures.values(replica.current(KEY))).containsExactlyInAnyOrder("v", "w");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_removal_of_a_seen_value_is_applied(boolean isAnnounced) {
        Replica replica = startWithSeenDot();
        send(nodes.get(0), handoff(Record.empty().fill(DotSet.of(dot)), isAnnounced ? FOREIGN_WRITE : NO_DOTS));

        assertThat(replica.current(KEY).siblings()).isEmpty();
    }

    @Test
    void a_removed_node_can_neither_hand_off_nor_push_a_subtotal() {
        start(3, BucketOptions.builder().counters().build());
        deliverOnly();
        call(nodes.get(1), new WriteRequest(KEY, Mutation.addition(1, 0)), 1);
        Record subtotal = replica(nodes.get(1)).current(KEY);
        assertThat(subtotal.siblings()).hasSize(1);
        beginMove(new ClusterChange.Remove(nodes.get(1).id()));
        finishMove();
        inform(nodes.get(0));
        send(nodes.get(0), handoff(subtotal, subtotal.siblingDots()));
        send(
                nodes.get(0),
                new RepairMessage.Push(
                        2,
                        replicaId(),
                        bucket.fingerprint(),
                        NO_DOTS,
                        List.of(new ReplicaMessage.KeyedRecord(KEY, subtotal, NO_DOTS))));

        assertThat(replica(nodes.get(0)).current(KEY).siblings()).isEmpty();
    }

    @Test
    void the_hints_of_a_bucket_from_a_newer_epoch_are_kept() {
        start(2, BucketOptions.defaults());
        HintStore hints = shard(nodes.get(0)).hints();
        ReplicaId newer = new ReplicaId(state.epoch() + 1, 0);
        NodeId target = nodes.get(1).id();
        hints.storeHint(target, newer, KEY, value, DotSet.of(dot));
        hints.removeDropped(state);

        assertThat(hints.isStoredForAll(List.of(target), newer, KEY, dot)).isTrue();
        assertThat(hints.isStoredForAll(List.of(target, new NodeId(9)), newer, KEY, dot))
                .isFalse();
    }
}
