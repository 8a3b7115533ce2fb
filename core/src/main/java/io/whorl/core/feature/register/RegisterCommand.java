package io.whorl.core.feature.register;

import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.consensus.RegisterAttributes;
import io.whorl.core.ring.ReplicaId;

/**
 * A caller's operation on a register, with its partition and its deadline.
 *
 * @param replicaId the bucket and partition of the register
 * @param key the register's key
 * @param type the type of the operation
 * @param expected see {@link io.whorl.core.message.RegisterMessage.RegisterWriterRequest}
 * @param operationId the caller's id for the operation; not 0
 * @param value the new value; null for none
 * @param maybeSent whether any node or client may have sent the operation before. If so, a rejection does not prove
 *     that the operation never took effect
 * @param after see {@link RegisterOperation}
 * @param fixedBound see {@link RegisterOperation}
 * @param sparesLock see {@link RegisterOperation}
 * @param deadlineNanos the deadline, in the lane's monotonic time
 * @param attributes the attributes of the new value
 * @param priority see {@link RegisterOperation}
 */
public record RegisterCommand(
        ReplicaId replicaId,
        byte[] key,
        RegisterOperationType type,
        long expected,
        long operationId,
        byte[] value,
        boolean maybeSent,
        long after,
        boolean fixedBound,
        boolean sparesLock,
        long deadlineNanos,
        RegisterAttributes attributes,
        long priority) {

    /** Creates a command about whose earlier attempts only {@code expected} is known. */
    public RegisterCommand(
            ReplicaId replicaId,
            byte[] key,
            RegisterOperationType type,
            long expected,
            long operationId,
            byte[] value,
            boolean maybeSent,
            long deadlineNanos) {
        this(
                replicaId,
                key,
                type,
                expected,
                operationId,
                value,
                maybeSent,
                0,
                false,
                false,
                deadlineNanos,
                RegisterAttributes.NONE,
                0);
    }

    /** Returns a version that is lower than that of any change which an attempt of this operation can make. */
    long lowerBound() {
        return Math.max(expected, after);
    }

    GetPurpose purpose() {
        return GetPurpose.of(type, expected);
    }

    RegisterCommand withExpected(long version) {
        return with(version, after);
    }

    /** Returns this command, given that none of its attempts has made a change up to the given version. */
    RegisterCommand unappliedUpTo(long version) {
        return with(expected, Math.max(after, version));
    }

    private RegisterCommand with(long expected, long after) {
        return new RegisterCommand(
                replicaId,
                key,
                type,
                expected,
                operationId,
                value,
                maybeSent,
                after,
                fixedBound,
                sparesLock,
                deadlineNanos,
                attributes,
                priority);
    }
}
