package io.whorl.core.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.feature.register.replica.RegisterHealth;
import io.whorl.core.repair.RepairStatus;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LaneStatusTest {
    private static final NodeId PEER = new NodeId(7);

    @Test
    void a_replica_is_not_ready_while_a_peer_has_only_spoken_of_other_replicas() {
        assertThat(afterContact(false).unreadyReplicas()).isOne();
    }

    @Test
    void a_replica_that_lacks_nothing_of_what_its_peer_has_reported_is_ready() {
        assertThat(afterContact(true).unreadyReplicas()).isZero();
    }

    private static LaneStatus afterContact(boolean peerReported) {
        RepairStatus repair = new RepairStatus(new ReplicaId(1, 0), PEER, 0, 5, peerReported, false, false, 0, 0);
        return new LaneStatus(
                0,
                1,
                0,
                new TreeMap<>(),
                List.of(),
                List.of(repair),
                List.of(),
                new TreeMap<>(Map.of(PEER, 0L)),
                new RegisterHealth(List.of(), new TreeMap<>()),
                Optional.empty());
    }
}
