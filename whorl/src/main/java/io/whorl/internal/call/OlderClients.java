package io.whorl.internal.call;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.internal.call.DataCall.CreateBucketCall;
import io.whorl.internal.call.NodeCall.ChangeBucketCall;
import io.whorl.internal.call.NodeCall.PlanBucketCall;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Translates calls and results for clients that do not support the cluster's level. Raising the level waits for the
 * members but not for the clients, so such a client must keep working: it gets a cluster state in a format that it can
 * decode, without indexes and without the bucket of transaction records. Its changes leave alone the bucket options that
 * it does not know.
 */
public final class OlderClients {
    private OlderClients() {}

    /** Returns the result of a call in the form that a client of the given level can decode. */
    public static Object translateResult(Object result, int clientLevel) {
        if (!(result instanceof ClusterState state) || state.level() <= clientLevel) {
            return result;
        }
        // A backup that finds no bucket of transaction records would not pause transactions.
        boolean knowsTransactions = clientLevel >= ClusterLevel.TRANSACTIONS;
        List<BucketDefinition> visible = knowsTransactions ? state.buckets() : state.applicationBuckets();
        List<BucketDefinition> buckets = visible.stream()
                .map(bucket -> clientLevel < ClusterLevel.CHANGES ? withoutLimits(bucket) : bucket)
                .map(bucket -> clientLevel < ClusterLevel.INDEXES ? bucket.withIndexes(List.of()) : bucket)
                .toList();
        return new ClusterState(
                state.id(),
                state.lineage(),
                state.name(),
                state.epoch(),
                state.members(),
                state.removed(),
                buckets,
                state.layout(),
                state.voters(),
                state.retirement(),
                Math.max(clientLevel, ClusterLevel.JOURNAL),
                knowsTransactions ? state.moveBandwidth() : 0);
    }

    private static BucketDefinition withoutLimits(BucketDefinition bucket) {
        return new BucketDefinition(
                bucket.number(),
                bucket.name(),
                bucket.options().toBuilder().unbounded().keepNoChanges().build());
    }

    /**
     * Returns the call with the bucket's current values for the options that a client of the given level cannot send.
     *
     * @param currentOptions finds the options of a bucket by its name; called only if the call needs them
     */
    public static ClientCall<?> translateCall(
            ClientCall<?> call, int clientLevel, Function<String, Optional<BucketOptions>> currentOptions) {
        if (clientLevel >= ClusterLevel.CHANGES) {
            return call;
        } else if (call instanceof CreateBucketCall create) {
            return new CreateBucketCall(create.name(), complete(create.options(), currentOptions.apply(create.name())));
        } else if (call instanceof ChangeBucketCall change) {
            return new ChangeBucketCall(change.name(), complete(change.options(), currentOptions.apply(change.name())));
        } else if (call instanceof PlanBucketCall plan) {
            return new PlanBucketCall(plan.name(), complete(plan.options(), currentOptions.apply(plan.name())));
        }
        return call;
    }

    /** A request for another kind of bucket is left as it is, so that the cluster rejects it as a mismatch. */
    private static BucketOptions complete(BucketOptions requested, Optional<BucketOptions> existing) {
        BucketOptions.Builder completed = requested.toBuilder();
        existing.filter(current -> current.counters() == requested.counters()
                        && current.linearizable() == requested.linearizable())
                .ifPresent(current -> {
                    current.maxBytes().ifPresent(completed::maxBytes);
                    current.keepChanges().ifPresent(completed::keepChanges);
                });
        return completed.build();
    }
}
