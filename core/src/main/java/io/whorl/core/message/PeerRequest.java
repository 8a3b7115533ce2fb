package io.whorl.core.message;

import io.whorl.core.message.HintMessage.StoreHint;
import io.whorl.core.message.ReplicaMessage.ReplicaRequest;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.message.value.Urgency;
import io.whorl.core.ring.ReplicaId;

/**
 * A request to one replica. The requester receives an {@link PeerResponse}, a {@link ReplicaMessage.RequestRejected}, or no response
 * at all.
 */
public sealed interface PeerRequest extends Message
        permits ReplicaRequest,
                ScanMessage.ScanKeys,
                TransferMessage.Pull,
                TransferMessage.Stream,
                CrossZoneMessage.CrossZoneReplicate,
                OrderMessage.Claim,
                OrderMessage.SubtotalClaim,
                ProbeMessage.LaneProbe,
                RepairMessage.Push,
                StoreHint,
                HintMessage.HandoffRequest,
                FollowMessage.Follow,
                IndexMessage.ScanIndex {
    /** Returns the replica that the request is addressed to. */
    ReplicaId replica();

    /** Returns the fingerprint of the bucket's definition as the requester knows it. */
    long fingerprint();

    /** Returns the response that rejects this request: it was not executed, and never will be. */
    default ReplicaMessage.RequestRejected reject(RejectionReason reason, String detail) {
        return new ReplicaMessage.RequestRejected(request(), replica(), reason, detail);
    }

    @Override
    Urgency urgency();
}
