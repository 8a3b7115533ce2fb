/**
 * Limits how much of a lane's time and of a node's bandwidth background work takes, so that callers go first. Entry class:
 * {@link io.whorl.core.repair.pacing.RepairThrottle}. Does not import {@code repair}.
 */
package io.whorl.core.repair.pacing;
