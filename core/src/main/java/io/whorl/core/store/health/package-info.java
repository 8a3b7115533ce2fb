/**
 * The health of a replica: the mark of a power loss, quarantine, and the salvage of what can still be read.
 *
 * <p>Entry class: {@link io.whorl.core.store.health.HealthTracker}. Of {@code store}, imports {@code layout},
 * {@code records} and {@code seen}.
 *
 * <p>Invariant: the progress of a salvage is stored with each step, so that it resumes after a crash.
 */
package io.whorl.core.store.health;
