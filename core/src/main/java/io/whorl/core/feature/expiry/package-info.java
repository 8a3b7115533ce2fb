/**
 * Expiring values. {@link io.whorl.core.feature.expiry.TouchPut} changes the expiry of a value, and
 * {@link io.whorl.core.feature.expiry.SweepScheduler} removes the expired values.
 *
 * <p>Invariant: the dot of a removed value stays in its record's context, so that no peer brings the value back.
 */
package io.whorl.core.feature.expiry;
