/**
 * Collects a node's status and metrics. Entry classes: {@link io.whorl.internal.status.StatusCollector} and
 * {@link io.whorl.internal.status.MetricsCollector}. {@link io.whorl.internal.status.QuorumLoss} interprets the status
 * for the console and the command line.
 *
 * <p>Invariant: both work on a node that hangs. The status waits for the lanes for a limited time, and the metrics do
 * not wait at all.
 */
package io.whorl.internal.status;
