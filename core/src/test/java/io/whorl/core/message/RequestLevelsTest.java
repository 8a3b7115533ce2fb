package io.whorl.core.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.ClusterLevel;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * An older node drops a message that it does not know, so during a rolling upgrade the sender would wait until its
 * deadline. This test fails for a new request to a replica until the request is assigned to the cluster level that its
 * sender must require. The lists of released levels never change.
 */
class RequestLevelsTest {
    private static final Map<Integer, List<Class<?>>> REQUESTS_BY_LEVEL = Map.of(
            ClusterLevel.FIRST,
            List.of(
                    ReplicaMessage.Read.class,
                    ReplicaMessage.Replicate.class,
                    ReplicaMessage.Forward.class,
                    TransferMessage.Pull.class,
                    TransferMessage.Stream.class,
                    RepairMessage.Push.class,
                    HintMessage.StoreHint.class,
                    HintMessage.HandoffRequest.class),
            ClusterLevel.EXPIRY,
            List.of(ScanMessage.ScanKeys.class),
            ClusterLevel.STRUCTURES,
            List.of(ReplicaMessage.ReplicateAll.class, ReplicaMessage.ForwardAll.class),
            ClusterLevel.CHANGES,
            List.of(FollowMessage.Follow.class),
            ClusterLevel.INDEXES,
            List.of(
                    IndexMessage.ScanIndex.class,
                    CrossZoneMessage.CrossZoneForward.class,
                    CrossZoneMessage.CrossZoneReplicate.class),
            ClusterLevel.WRITE_ORDER,
            List.of(OrderMessage.Claim.class, OrderMessage.SubtotalClaim.class),
            ClusterLevel.LANE_PROBES,
            List.of(ProbeMessage.LaneProbe.class));

    @Test
    void every_request_to_a_replica_belongs_to_a_cluster_level() {
        List<Class<?>> assigned =
                REQUESTS_BY_LEVEL.values().stream().flatMap(List::stream).toList();

        assertThat(leaves(PeerRequest.class).filter(type -> !assigned.contains(type)))
                .as("requests without a level: add a ClusterLevel, return it from requiredLevel, and list them here")
                .isEmpty();
    }

    private static Stream<Class<?>> leaves(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(RequestLevelsTest::leaves)
                : Stream.of(type);
    }
}
