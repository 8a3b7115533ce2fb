package io.whorl.core.repair;

import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;

/**
 * The known divergence between a local replica and the same replica on one peer.
 *
 * @param replica the replica
 * @param peer the peer
 * @param behind the number of dots that the peer is known to have seen and this replica has not
 * @param ahead the number of dots that this replica has seen and the peer is not known to have; all of them until the
 *     peer has reported
 * @param peerReported whether the peer's current incarnation has reported any dot of this replica, or both
 *     replicas were still empty after the nodes had connected
 * @param caughtUp whether this replica has received everything that the peer was known to have, within the current
 *     incarnations of both nodes
 * @param streaming whether a full or partial stream from the peer is open
 * @param streamedKeys the number of keys that the stream has delivered
 * @param streamedBytes the approximate bytes of records that the stream has delivered
 */
public record RepairStatus(
        ReplicaId replica,
        NodeId peer,
        long behind,
        long ahead,
        boolean peerReported,
        boolean caughtUp,
        boolean streaming,
        long streamedKeys,
        long streamedBytes) {}
