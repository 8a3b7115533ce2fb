/**
 * The shortcuts that save a write a crossing between distant zones. The entry classes are {@link
 * io.whorl.core.feature.region.ZoneForwards} and {@link io.whorl.core.feature.region.ZoneRelay}.
 *
 * <p>Invariant: a shortcut only lets a write succeed earlier. Every other outcome comes from its coordinator.
 */
package io.whorl.core.feature.region;
