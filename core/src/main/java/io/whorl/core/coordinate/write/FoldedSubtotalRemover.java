package io.whorl.core.coordinate.write;

import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Mutation;
import io.whorl.core.version.DotSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the subtotals that a carry replaces; see {@link io.whorl.core.coordinate.SubtotalClaims}. No caller waits for
 * the delete. If it fails, a later add claims the counter again.
 *
 * @param shard the shard of the counter
 * @param add the add that has begun the fold
 */
record FoldedSubtotalRemover(ShardContext shard, RequestParameters add)
        implements Consumer<DotSet>, Callback<WriteResult> {
    private static final Logger LOG = LoggerFactory.getLogger(FoldedSubtotalRemover.class);
    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    @Override
    public void accept(DotSet subtotals) {
        RequestParameters params = new RequestParameters(
                add.replicaId(), add.bucket(), add.key(), 1, true, false, 1, shard.now() + TIMEOUT_NANOS);
        shard.replica(add.replicaId())
                .ifPresent(
                        replica -> ReplicaPut.begin(shard, replica, params, Mutation.delete(subtotals), null, 0, this));
    }

    @Override
    public void onSuccess(WriteResult result) {
        LOG.trace("A counter of replica {} is folded", add.replicaId());
    }

    @Override
    public void onFailure(Failure failure) {
        LOG.debug("A counter of replica {} is not folded: {}", add.replicaId(), failure.detail());
    }
}
