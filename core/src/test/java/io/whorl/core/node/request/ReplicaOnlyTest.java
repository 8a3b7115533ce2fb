package io.whorl.core.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.WorldNode;
import org.junit.jupiter.api.Test;

/** Tests when a replica leaves the read of a client to a coordinator. */
class ReplicaOnlyTest extends OnePartitionFixture {

    @Test
    void only_a_replica_with_every_acknowledged_write_answers() {
        start(4, BucketOptions.defaults());
        deliverOnly();
        beginLeave();
        nodes.forEach(this::inform);
        send(nodes.get(0), new MoveMessage.SeenSetsRequest(0, slotsEpoch(), true));
        replica(nodes.get(1)).markBehind("it was rebuilt");
        replica(nodes.get(1)).markCaughtUpWithZone();

        assertThat(nodes).filteredOn(this::answers).containsExactly(nodes.get(2));
    }

    @Test
    void a_replica_does_not_hide_an_expired_value_by_itself() {
        start(1, BucketOptions.defaults());
        replica(nodes.get(0)).write(KEY, PUT.withExpiry(1), 1);

        assertThat(answers(nodes.get(0))).isFalse();
    }

    private boolean answers(WorldNode node) {
        RequestParameters strict =
                RequestParameters.ofReplicas(replicaId(), bucket, KEY, 2, world.now() + WorldNode.TIMEOUT);
        return new ReplicaOnly(state.epoch(), state.lineage()).read(shard(node), strict, true) != null;
    }
}
