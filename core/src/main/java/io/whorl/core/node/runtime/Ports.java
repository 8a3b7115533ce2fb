package io.whorl.core.node.runtime;

import io.whorl.core.message.RepairMessage;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.RandomSource;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.Transport;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The interfaces through which a node reaches the outside world. The host that creates the ports also closes them,
 * after it has closed the node.
 *
 * @param cluster the lane that manages the cluster state
 * @param lanes the lanes of the partitions. Their number is a power of two up to 16, and partition p belongs to lane p
 *     modulo that number. The cluster lane is not among them.
 * @param storage the storage engine
 * @param transport the transport to other nodes; empty for a single node without a socket
 * @param random the source of identities and jitter
 */
public record Ports(
        Lane cluster, List<Lane> lanes, StorageEngine storage, Optional<Transport> transport, RandomSource random) {

    public Ports {
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(storage, "storage");
        Objects.requireNonNull(transport, "transport");
        Objects.requireNonNull(random, "random");
        lanes = List.copyOf(lanes);
        if (lanes.isEmpty()) {
            throw new IllegalArgumentException("a node needs at least one lane");
        }
        if (lanes.contains(cluster)) {
            // The cluster's tasks do not enforce the deadlines of the requests that are queued behind them.
            throw new IllegalArgumentException("the cluster lane cannot also be a lane of the partitions");
        }
        if (Integer.bitCount(lanes.size()) != 1 || lanes.size() > RepairMessage.SECTIONS) {
            // This ensures that each section of an anti-entropy summary belongs to a single lane on both nodes.
            throw new IllegalArgumentException("the number of lanes must be a power of two up to "
                    + RepairMessage.SECTIONS + ", but was " + lanes.size());
        }
    }
}
