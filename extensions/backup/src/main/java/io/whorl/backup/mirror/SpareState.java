package io.whorl.backup.mirror;

import io.whorl.api.CausalContext;
import java.util.List;
import java.util.Optional;

/**
 * What a read has found for a key of the spare. It omits the values, so that a batch of them takes little memory.
 *
 * @param marks see {@link MirroredBucket#marksOf}
 * @param expiry see {@link KeyCopy#lastExpiry}
 * @param context covers the values; empty for a counter
 */
record SpareState(List<Long> marks, LatestWrite latest, long expiry, Optional<CausalContext> context) {}
