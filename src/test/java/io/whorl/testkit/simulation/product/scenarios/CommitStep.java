package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.core.message.Message;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.RegisterMessage.RegisterWriterRequest;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import java.util.Optional;

/** The changes of registers that a commit consists of, as the network sees them. */
enum CommitStep {
    /** Creates the transaction record. */
    BEGIN,
    /** Stores an intent. */
    PREPARE,
    /** Commits or aborts the record. */
    DECIDE,
    /** Replaces an intent, or removes the record. */
    FINISH;

    /** Returns the step that a message asks a writer for, or empty if it is none. */
    static Optional<CommitStep> of(Message message, SimulatedCluster cluster) {
        if (!(message instanceof RegisterWriterRequest request)
                || request.type() != RegisterOperationType.SWAP
                        && request.type() != RegisterOperationType.SWAP_ABSENT) {
            return Optional.empty();
        }
        if (request.attributes().intent()) {
            return Optional.of(PREPARE);
        }
        boolean storesRecord = request.value() != null
                && cluster.registry()
                        .newestState()
                        .flatMap(ClusterState::transactionBucket)
                        .filter(bucket -> bucket.number() == request.replica().bucket())
                        .isPresent();
        if (!storesRecord) {
            return Optional.of(FINISH);
        }
        return Optional.of(request.type() == RegisterOperationType.SWAP_ABSENT ? BEGIN : DECIDE);
    }
}
