package io.whorl.core.message;

import io.whorl.core.message.ReplicaMessage.ReplicaResponse;
import io.whorl.core.message.value.Urgency;

/**
 * A response to a request that this node sent. The node limits its own requests, and therefore the number of responses,
 * so admission control never rejects a response.
 */
public sealed interface PeerResponse extends Message
        permits ReplicaResponse,
                ScanMessage.ScanResponse,
                TransferMessage.PullResponse,
                TransferMessage.StreamResponse,
                CrossZoneMessage.DirectAcknowledge,
                OrderMessage.ClaimResponse,
                OrderMessage.SubtotalGrant,
                ProbeMessage.LaneProbeResponse,
                HintMessage.HandoffResponse,
                RepairMessage.SummaryResponse,
                RepairMessage.PushResponse,
                FollowMessage.FollowResponse,
                IndexMessage.ScanIndexResponse {
    @Override
    default Urgency urgency() {
        return Urgency.RESPONSE;
    }
}
