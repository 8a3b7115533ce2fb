package io.whorl.backup;

import io.whorl.BucketOperations;
import io.whorl.backup.mirror.MirrorFailures;
import io.whorl.backup.mirror.MirrorGuard;
import io.whorl.backup.mirror.MirrorRejectedException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the buckets of a spare cluster equal to those of a source cluster. Immutable.
 *
 * <pre>{@code
 * try (RunningMirror mirror = Mirror.of(source).bucket("carts").to(spare)) {
 *     mirror.awaitCurrent(Duration.ofMinutes(10));
 * }
 * }</pre>
 *
 * <p>A mirror goes <b>one way</b>. Nothing is copied back. If the mirror would undo what an application has changed in
 * the spare, it blocks that bucket instead. A mirror is asynchronous: no write waits for it, so the spare lacks the
 * latest writes if the source is lost.
 *
 * <p>Values, siblings, expiries, sets, counters and deletes are mirrored. Registers and locks are not, because a copy
 * that lags behind cannot keep their promise of a single winner.
 *
 * <p>A value that the source has lost stays in the spare, and its bucket is {@link MirrorStatus.MirrorState#BLOCKED}, until
 * an operator {@linkplain io.whorl.NodeOperations#acceptLoss accepts the loss} or orders an {@link #overwrite}.
 *
 * <p>The mirror keeps its position in the spare, so any process can resume it. If several mirrors run for one bucket,
 * one of them writes and the others stand by.
 */
public final class Mirror {
    private final BucketOperations source;
    private final Set<String> buckets;
    private final boolean overwrites;

    private Mirror(BucketOperations source, Set<String> buckets, boolean overwrites) {
        this.source = source;
        this.buckets = buckets;
        this.overwrites = overwrites;
    }

    /**
     * Returns a mirror of all buckets of a cluster, including those that are created later.
     *
     * @param source a node or a client
     */
    public static Mirror of(BucketOperations source) {
        return new Mirror(Objects.requireNonNull(source, "source"), Set.of(), false);
    }

    /** Returns a copy of this mirror that follows only this bucket, and those of earlier calls of this method. */
    public Mirror bucket(String name) {
        Set<String> names = new TreeSet<>(buckets);
        names.add(Objects.requireNonNull(name, "name"));
        return new Mirror(source, names, overwrites);
    }

    /**
     * Returns a copy of this mirror that takes over buckets of the spare which hold other data. <b>Keys that the source
     * lacks are removed from them, even if it has lost them.</b> The mirror copies and compares everything instead of resuming, so it also undoes
     * what others have written to a mirrored bucket. This applies only to buckets that are {@linkplain #bucket named},
     * as they are when the mirror starts, and never to a source bucket that is empty.
     */
    public Mirror overwrite() {
        return new Mirror(source, buckets, true);
    }

    /**
     * Starts the mirror in background threads, and returns without waiting for the first copy. Missing buckets are
     * created in the spare, with the options that they have in the source.
     *
     * @param spare a node or a client of another cluster. Close it, and the source, only after the mirror
     * @throws BackupException if both sides are the same cluster, or if a named bucket does not exist, holds registers,
     *     or exists in the spare with data that no mirror of this bucket has written. Nothing is written in these
     *     cases. A mirror of all buckets reports such a bucket as {@link MirrorStatus.MirrorState#BLOCKED} instead
     * @throws IllegalArgumentException if {@link #overwrite} was called, but no bucket is named
     * @throws io.whorl.api.WhorlException if a cluster does not respond now, or denies access. The message names
     *     that cluster
     */
    public RunningMirror to(BucketOperations spare) {
        Objects.requireNonNull(spare, "spare");
        if (overwrites && buckets.isEmpty()) {
            throw new IllegalArgumentException("overwriting removes data from the spare, so name the buckets for it");
        }
        MirrorGuard guard = new MirrorGuard(source, spare, overwrites);
        try {
            return MirrorFailures.namingCluster(() -> {
                guard.requireTwoClusters();
                buckets.forEach(guard::check);
                return RunningMirror.start(guard, buckets);
            });
        } catch (MirrorRejectedException e) {
            throw new BackupException(e.getMessage(), e);
        }
    }
}
