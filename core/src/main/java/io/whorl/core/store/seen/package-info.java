/**
 * The stored form of a replica's seen-set: the dot log, the checkpoints, and the marks of unfinished streams and of
 * actor retirement.
 *
 * <p>Entry class: {@link io.whorl.core.store.seen.DotLog}. Of {@code store}, imports {@code layout} and
 * {@code records}.
 *
 * <p>Invariant: the seen-set is the checkpoint joined with the dot log.
 */
package io.whorl.core.store.seen;
