package io.whorl.internal.call;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.ClusterLevel;
import java.util.Optional;
import java.util.Set;

/**
 * A request from a client to a member. Each call is a record whose components are encoded in order (see
 * {@link RecordFormat}), so a component can be added at the end, but none can be moved or removed.
 *
 * @param <R> the result type; {@link Void} for none
 */
public sealed interface ClientCall<R> permits DataCall, NodeCall {

    /** Returns the rights that the call requires. If the set is empty, any connected client may make the call. */
    Set<Right> rights();

    /** Returns the name of the call in the client protocol, which messages and the audit log also use. */
    default String wireName() {
        return WireNames.CALLS.get(getClass());
    }

    /**
     * Returns the cluster level that a member must support to understand all components of this call. An older member
     * would skip the components that it does not know, so {@link CallFormat} makes it reject the call instead.
     */
    default int memberLevel() {
        return ClusterLevel.FIRST;
    }

    /** Returns the member level of a call with bucket options. Missing options are left for the member to reject. */
    static int levelFor(BucketOptions options) {
        return options == null ? ClusterLevel.FIRST : ClusterLevel.of(options);
    }

    /** Returns true if the call is idempotent. */
    default boolean isIdempotent() {
        return isReadOnly();
    }

    /** Returns true if the call changes nothing. */
    default boolean isReadOnly() {
        Set<Right> rights = rights();
        return !rights.contains(Right.WRITE) && !rights.contains(Right.OPERATE);
    }

    /**
     * Returns the call to send as a retry when this one may already have been executed, or empty if no retry is safe.
     */
    default Optional<ClientCall<R>> retryCall() {
        return isIdempotent() ? Optional.of(this) : Optional.empty();
    }
}
