package io.whorl.internal.status;

import io.whorl.api.RingStatus;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.stream.IntStream;

/** Converts the ring of a cluster state to its form in the API. */
public final class RingStatuses {
    private RingStatuses() {}

    public static RingStatus of(ClusterState state) {
        return new RingStatus(
                state.name(),
                IntStream.range(0, state.ring().partitions())
                        .mapToObj(state.ring()::preferenceList)
                        .map(nodes -> nodes.stream().map(NodeId::toString).toList())
                        .toList());
    }
}
