package io.whorl.core.feature.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.feature.order.PriorRead;
import io.whorl.core.feature.order.UpdateOrder;
import io.whorl.core.message.CrossZoneMessage.CrossZoneForward;
import io.whorl.core.message.CrossZoneMessage.DirectAcknowledge;
import io.whorl.core.message.CrossZoneMessage.ZoneRead;
import io.whorl.core.message.OrderMessage.Claim;
import io.whorl.core.message.OrderMessage.ClaimResponse;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.HybridTimestamp;
import io.whorl.core.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which acknowledgements complete a write before its coordinator in another zone has responded. */
class CrossZonePutTest extends OnePartitionFixture {
    private static final Mutation UPDATE = Mutation.update(KEY, NO_DOTS, NO_DOTS, 0);

    private ShardContext origin;
    private RequestParameters params;

    @BeforeEach
    void begin() {
        zones = 3;
        start(3, BucketOptions.defaults());
        deliverOnly();
        origin = shard(nodes.get(1));
        params = RequestParameters.ofReplicas(replicaId(), bucket, KEY, 2, world.now() + WorldNode.TIMEOUT);
    }

    @Test
    void acknowledgements_count_only_for_the_current_attempt_and_its_slots() {
        long planned = slotsEpoch();
        assertThat(completes(forwarded(UPDATE), planned)).isTrue();
        assertThat(completes(forwarded(UPDATE), planned + 1)).isFalse();

        CrossZonePut redirected = forwarded(UPDATE);
        redirected.message(origin.self(), 2, params, WorldNode.TIMEOUT, 0);
        assertThat(completes(redirected, planned)).isFalse();

        CrossZonePut late = forwarded(UPDATE);
        world.run(1_000);
        assertThat(completes(late, planned)).isFalse();

        CrossZonePut overtaken = forwarded(UPDATE);
        beginLeave();
        inform(nodes.get(1));
        assertThat(completes(overtaken, planned)).isFalse();
    }

    @Test
    void a_put_without_a_context_waits_for_its_coordinator_while_slots_may_move() {
        assertThat(completes(forwarded(PUT), slotsEpoch())).isTrue();

        apply(new ClusterChange.Leave(nodes.get(2).id()));
        inform(nodes.get(1));

        assertThat(completes(forwarded(PUT), slotsEpoch())).isFalse();
    }

    @Test
    void only_a_relayed_write_skips_the_claim_of_the_role_and_each_keeps_its_timestamp_floor() {
        UpdateOrder order = new UpdateOrder(origin);
        Mutation add = Mutation.addition(1, 0);
        List<CrossZoneForward> forwards = new ArrayList<>();
        Sibling value = new Sibling(FOREIGN_WRITE.dots().iterator().next(), KEY, 1, 0);
        for (Mutation write : List.of(UPDATE, Mutation.touch(value, List.of(value), FOREIGN_WRITE, 1))) {
            ZoneForwards.prepare(
                    origin,
                    params,
                    write,
                    new PriorRead(order, params, write),
                    new RecordingCallback<>(),
                    put -> forwards.add(
                            (CrossZoneForward) put.message(nodes.get(0).id(), 1, params, WorldNode.TIMEOUT, 7)));
        }
        long floor = HybridTimestamp.of(origin.lane().wallMillis() + 1_000, 0);
        ZoneRelay.begin(
                order,
                replica(nodes.get(1)),
                params,
                add,
                nodes.get(0).id(),
                floor,
                new RecordingCallback<>(),
                () -> {});
        world.run(10);

        assertThat(forwards).hasSize(2).allMatch(forward -> !forward.relayed() && forward.latestTimestamp() == 7);
        assertThat(sent(CrossZoneForward.class))
                .hasSize(1)
                .allMatch(forward -> forward.relayed() && forward.latestTimestamp() == floor);
    }

    @Test
    void an_update_is_never_relayed() {
        world.loses = message -> false;
        world.delays = message -> 50 * TestWorld.MILLISECOND;
        UpdateOrder order = new UpdateOrder(origin);
        Predicate<Mutation> isRelayed =
                write -> ZoneRelay.target(order, params, write, new PriorRead(order, params, write))
                        .isPresent();

        world.until(() -> isRelayed.test(Mutation.addition(1, 0)));

        assertThat(isRelayed.test(UPDATE)).isFalse();
    }

    @Test
    void a_coordinator_that_lacks_a_write_of_its_predecessor_does_not_relay_a_touch() {
        deliverOnly(Claim.class, ClaimResponse.class);
        world.delays = message -> 50 * TestWorld.MILLISECOND;
        UpdateOrder order = new UpdateOrder(origin);
        Sibling value = new Sibling(FOREIGN_WRITE.dots().iterator().next(), KEY, 1, 0);
        Mutation touch = Mutation.touch(value, List.of(value), FOREIGN_WRITE, 1);
        BooleanSupplier isRelayed = () -> ZoneRelay.target(order, params, touch, new PriorRead(order, params, touch))
                .isPresent();
        world.until(isRelayed);
        nodes.get(0).write(bucket, "k", PUT, 1);

        params = RequestParameters.ofReplicas(replicaId(), bucket, KEY, 2, world.now() + WorldNode.TIMEOUT);
        order.roles().submit(params, new RecordingCallback<>(), write -> {});
        world.until(() -> order.roles().isBehind(params));

        assertThat(isRelayed.getAsBoolean()).isFalse();
    }

    @Test
    void a_node_that_does_not_know_the_time_sends_no_read_along() {
        List<ZoneRead> reads = new ArrayList<>();
        origin.clock().setMembers(List.of(new NodeId(98), new NodeId(99)));
        world.until(() -> !origin.clock().isKnown());

        ZoneForwards.readOwnZone(origin, params, new RecordingCallback<>(), reads::add);
        world.run(10);

        assertThat(reads).singleElement().isNull();
    }

    private CrossZonePut forwarded(Mutation write) {
        CrossZonePut put = new CrossZonePut(origin, write, null, 0, false);
        put.message(nodes.get(0).id(), 1, params, WorldNode.TIMEOUT, 0);
        return put;
    }

    private boolean completes(CrossZonePut put, long slotsEpoch) {
        DirectAcknowledge acknowledgement =
                new DirectAcknowledge(new ReplicaMessage.ForwardDone(1, replicaId(), NO_DOTS, 1, 0), slotsEpoch);
        return nodes.stream().anyMatch(node -> put.count(node.id(), acknowledgement, params));
    }
}
