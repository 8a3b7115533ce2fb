/**
 * A node's counters, gauges and latency histograms, and its account of memory.
 *
 * <p>Entry class: {@link io.whorl.core.meter.Meters}.
 *
 * <p>Invariant: an event is counted where it happens, so a counter of zero means that the event has not happened.
 */
package io.whorl.core.meter;
