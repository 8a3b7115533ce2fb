package io.whorl.testkit.simulation.world;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.AgreementMessage;
import io.whorl.core.message.ChangeMessage.ChangeApplied;
import io.whorl.core.message.ChangeMessage.ChangeFailed;
import io.whorl.core.message.ChangeMessage.ChangeRequest;
import io.whorl.core.message.ClientMessage;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.ClusterMessage.DiscoverCluster;
import io.whorl.core.message.HintMessage;
import io.whorl.core.message.HintMessage.StoreHint;
import io.whorl.core.message.LivenessMessage;
import io.whorl.core.message.Message;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.message.RecoveryMessage;
import io.whorl.core.message.RecoveryMessage.ProposeRecovery;
import io.whorl.core.message.RecoveryMessage.RecoveryAgreed;
import io.whorl.core.message.RecoveryMessage.RecoveryRejected;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.RetirementMessage;
import io.whorl.core.message.ScanMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.ring.ClusterLevel;
import java.util.Set;

/**
 * Imitates a node of the first release, which drops the kinds of messages that it does not know. The known kinds are
 * listed, not the unknown ones, so that the simulated node drops a new kind just as the released one does.
 */
public final class FirstRelease {
    /**
     * Besides the messages of the first release, the list has the responses to newer requests: the imitation runs the
     * current code, so it may send such a request.
     */
    private static final Set<Class<? extends Message>> DELIVERED = Set.of(
            ReplicaMessage.Read.class,
            ReplicaMessage.ReadResponse.class,
            ReplicaMessage.Replicate.class,
            ReplicaMessage.Acknowledge.class,
            ReplicaMessage.AcknowledgeAll.class,
            ReplicaMessage.RequestRejected.class,
            ReplicaMessage.Forward.class,
            ReplicaMessage.ForwardDone.class,
            ReplicaMessage.ForwardFailed.class,
            TransferMessage.Pull.class,
            TransferMessage.PullResponse.class,
            TransferMessage.Stream.class,
            TransferMessage.StreamResponse.class,
            ScanMessage.ScanResponse.class,
            StoreHint.class,
            HintMessage.HandoffRequest.class,
            HintMessage.HandoffResponse.class,
            RepairMessage.Summary.class,
            RepairMessage.SummaryResponse.class,
            RepairMessage.Push.class,
            RepairMessage.PushResponse.class,
            MoveMessage.SeenSetsRequest.class,
            MoveMessage.SeenSetsResponse.class,
            DiscoverCluster.class,
            ClusterMessage.StillDiscovering.class,
            ClusterMessage.JoinRejected.class,
            ClusterMessage.Vote.class,
            ClusterMessage.StateUpdate.class,
            ClusterMessage.FetchState.class,
            ClusterMessage.JoinDeferred.class,
            ClusterMessage.EpochBeacon.class,
            ClusterMessage.GoodbyeAck.class,
            AgreementMessage.Prepare.class,
            AgreementMessage.Promise.class,
            AgreementMessage.Propose.class,
            AgreementMessage.ProposalAccepted.class,
            AgreementMessage.BallotRejected.class,
            ChangeRequest.class,
            ChangeApplied.class,
            ChangeFailed.class,
            ProposeRecovery.class,
            RecoveryAgreed.class,
            RecoveryRejected.class,
            RecoveryMessage.Recovered.class,
            LivenessMessage.Ping.class,
            LivenessMessage.PingAck.class,
            LivenessMessage.IndirectPing.class,
            LivenessMessage.IndirectPingAck.class,
            LivenessMessage.Nack.class,
            RetirementMessage.IncarnationsRequest.class,
            RetirementMessage.IncarnationsResponse.class,
            RetirementMessage.FreezeReportRequest.class,
            RetirementMessage.FreezeReport.class,
            ClientMessage.Call.class,
            ClientMessage.CallResponse.class);

    private FirstRelease() {}

    /** Returns true if the host's node imitates the first release. */
    public static boolean runsOn(SimulatedHost host) {
        return host.options() != null && host.options().get(NodeOptions.LEVEL) == ClusterLevel.FIRST;
    }

    /** Returns true if the host's node drops the message because it does not know its kind. */
    static boolean drops(SimulatedHost host, Message message) {
        return runsOn(host) && !DELIVERED.contains(message.getClass());
    }
}
