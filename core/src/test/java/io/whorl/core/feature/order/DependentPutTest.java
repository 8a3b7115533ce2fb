package io.whorl.core.feature.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.coordinate.ForwardOrigin;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.coordinate.read.QuorumGet;
import io.whorl.core.feature.counter.CounterRead;
import io.whorl.core.feature.counter.SubtotalClaims;
import io.whorl.core.message.CrossZoneMessage.ZoneRead;
import io.whorl.core.message.OrderMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.message.value.Mutation.TouchMutation;
import io.whorl.core.node.request.KeyRequest.WriteRequest;
import io.whorl.core.replica.QuorumRecord;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.Dot;
import io.whorl.core.version.Subtotal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what updates, touches and adds must know before they are stored. The first node coordinates them. */
class DependentPutTest extends OnePartitionFixture {
    private static final Mutation TOTAL = Mutation.addition(1, 0).returningTotal();

    private RecordingCallback<WriteResult> write(Mutation write) {
        return call(nodes.get(0), new WriteRequest(KEY, write), 0);
    }

    private RequestParameters params() {
        return RequestParameters.ofReplicas(replicaId(), bucket, KEY, 1, world.now() + WorldNode.TIMEOUT);
    }

    /** Leaves a counter with two adds, of which only the last node has the second. */
    private void addOnLastNodeOnly() {
        start(3, BucketOptions.builder().counters().writeQuorum(1).build());
        write(TOTAL);
        world.run(10);
        deliverOnly(ReplicaMessage.Read.class, ReplicaMessage.ReadResponse.class, OrderMessage.class);
        call(nodes.get(2), new WriteRequest(KEY, Mutation.addition(10, 0)), 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_write_that_builds_on_a_value_that_has_not_arrived_is_not_applied(boolean isTouch) {
        start(1, BucketOptions.defaults());
        Dot dot = FOREIGN_WRITE.dots().iterator().next();
        Mutation write = isTouch
                ? new TouchMutation(KEY, FOREIGN_WRITE, false, FOREIGN_WRITE, 0, dot, 0)
                : Mutation.update(KEY, NO_DOTS, FOREIGN_WRITE, 0);

        assertThat(write(write).failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(replica(nodes.get(0)).seen()).isEqualTo(NO_DOTS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_total_includes_every_acknowledged_add_and_stores_it_unless_actors_are_frozen(boolean isFrozen) {
        addOnLastNodeOnly();
        if (isFrozen) {
            freeze();
            nodes.forEach(this::inform);
        }

        assertThat(write(TOTAL).result.total()).isEqualTo(12);
        assertThat(Subtotal.total(replica(nodes.get(0)).current(KEY).siblings()))
                .isEqualTo(isFrozen ? 2 : 12);
    }

    @Test
    void a_total_leaves_out_what_has_expired() {
        start(1, BucketOptions.builder().counters().build());
        write(Mutation.addition(10, nodes.get(0).node.clock().upper() + 100));
        world.run(2_000);

        assertThat(write(TOTAL).result.total()).isOne();
    }

    @Test
    void the_read_of_another_zone_carries_the_subtotals_and_dates_the_prior_read() {
        addOnLastNodeOnly();
        RecordingCallback<ZoneRead> zoneRead = new RecordingCallback<>();
        QuorumGet.readZone(shard(nodes.get(2)), params(), zoneRead);
        world.run(100);
        assertThat(zoneRead.result.record().isComplete()).isTrue();

        ForwardOrigin origin = new ForwardOrigin(nodes.get(2).id(), 1, 1, zoneRead.result, 0);
        assertThat(priorRead(params().withOrigin(origin)).readAt()).isEqualTo(zoneRead.result.readAt());
    }

    @Test
    void a_prior_read_is_not_storable_while_actors_are_frozen() {
        addOnLastNodeOnly();
        assertThat(priorRead(params()).isStorable()).isTrue();

        freeze();
        nodes.forEach(this::inform);
        assertThat(priorRead(params()).isStorable()).isFalse();
    }

    @Test
    void a_node_that_resigns_confirms_no_read_for_a_plain_add() {
        addOnLastNodeOnly();
        ShardContext shard = shard(nodes.get(0));
        UpdateOrder order = new UpdateOrder(shard);
        RecordingCallback<QuorumRecord> read = new RecordingCallback<>();
        order.roles().resign();
        new CounterRead(order, new SubtotalClaims(shard), params(), Mutation.addition(1, 0)).begin(read);
        world.until(read::isDone);

        assertThat(read.result.isConfirmed()).isFalse();
    }

    @Test
    void a_prior_read_says_whether_its_node_knows_the_time_of_the_cluster() {
        addOnLastNodeOnly();
        assertThat(priorRead(params()).isClockKnown()).isTrue();

        world.isolate(nodes.get(0));
        nodes.get(0).kill();
        nodes.get(0).start();
        world.run(10);
        assertThat(priorRead(params()).isClockKnown()).isFalse();
    }

    private QuorumRecord priorRead(RequestParameters params) {
        RecordingCallback<QuorumRecord> read = new RecordingCallback<>();
        new PriorRead(new UpdateOrder(shard(nodes.get(0))), params, TOTAL).begin(read);
        world.until(read::isDone);
        return read.result;
    }
}
