/**
 * How the changes of one lane reach the disk: steps that wait together are applied in one batch, and share one sync.
 *
 * <p>Entry classes: {@link io.whorl.core.store.commit.GroupCommit} applies, and {@link io.whorl.core.store.commit.SyncScheduler}
 * syncs.
 *
 * <p>Invariants: the outcome of a step is reported only after its batch is applied; a batch that the disk has no space
 * for changes nothing, and its steps are retried one by one; a sync covers only what was applied before it began.
 */
package io.whorl.core.store.commit;
