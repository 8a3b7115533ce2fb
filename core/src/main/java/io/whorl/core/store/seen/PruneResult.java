package io.whorl.core.store.seen;

import io.whorl.core.version.DotSet;

/**
 * The result of pruning a dot log.
 *
 * @param dots all removed dots
 * @param overflow how many of them were removed because the log exceeded its limit; a peer that lacks those needs a
 *     stream
 */
public record PruneResult(DotSet dots, long overflow) {}
