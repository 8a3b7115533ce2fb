package io.whorl.core.transfer;

import io.whorl.core.handoff.StoredHint;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.state.ClusterState;
import io.whorl.core.store.StoredWrites;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.RetiredIncarnations;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides whether the cluster has the writes that an entry of a former member's database refers to. A replica that has seen a
 * dot has that write or a later one (rule 6), so it does not matter how the entry came there, or whether it is current.
 *
 * @param state a cluster state that is at least as new as the dots
 * @param dots for each replica, the dots that all its nodes have stored durably
 * @param lastRetirement the latest retirement in which the former member took part. A later one covers all dots of its actors,
 *     even those that only that member had
 * @param includesRegisters whether the cluster counts as having all registers, which have no dots
 * @param obsolete returns the dots that do not matter although the cluster lacks them. Called for an entry with such dots
 */
public record ReplicatedWrites(
        ClusterState state,
        Map<ReplicaId, DotSet> dots,
        long lastRetirement,
        boolean includesRegisters,
        Function<StoredWrites, DotSet> obsolete) {

    /**
     * Returns true if no write is lost with the entry. A delete shows only in the dot log, a checkpoint or a hint.
     *
     * @throws io.whorl.core.version.MalformedBytesException if the value is malformed
     */
    public boolean include(Space space, byte[] key, byte[] value) {
        if (StoredWrites.isRegister(space, key)) {
            return includesRegisters;
        }
        Optional<StoredWrites> writes =
                space == Space.HINTS ? StoredHint.writesOf(key, value) : StoredWrites.of(space, key, value);
        return writes.map(this::include).orElse(true);
    }

    private boolean include(StoredWrites writes) {
        // A dropped bucket needs no value, and a bounded one may lose any.
        if (state.bucket(writes.replica().bucket())
                .filter(bucket -> bucket.options().maxBytes().isEmpty())
                .isEmpty()) {
            return true;
        }
        DotSet replicated = dots.get(writes.replica());
        if (replicated == null) {
            return writes.dots().isEmpty(); // Nothing is known of the replica.
        }
        return covers(replicated, writes.dots())
                || covers(replicated, writes.dots().minus(obsolete.apply(writes)));
    }

    private boolean covers(DotSet replicated, DotSet stored) {
        RetiredIncarnations retired = state.retirement().retired();
        return stored.actors().stream().allMatch(actor -> retired.retirementOf(actor.incarnation()) <= lastRetirement)
                && replicated.containsAll(stored);
    }
}
