package io.whorl.core.membership.liveness;

import io.whorl.core.ring.NodeId;

/** A probe that this node performs on behalf of another member. */
final class RelayedProbe {
    final NodeId requester;
    final long requesterIncarnation;
    final long requestNumber;
    final NodeId target;
    final long nackAt;
    final long endsAt;
    boolean nacked;

    RelayedProbe(
            NodeId requester, long requesterIncarnation, long requestNumber, NodeId target, long nackAt, long endsAt) {
        this.requester = requester;
        this.requesterIncarnation = requesterIncarnation;
        this.requestNumber = requestNumber;
        this.target = target;
        this.nackAt = nackAt;
        this.endsAt = endsAt;
    }

    long wakeAt() {
        return nacked ? endsAt : nackAt;
    }
}
