/**
 * The suite {@code changes}: what change streams and views cost, each against the nearest alternative. Its entry class
 * is {@link io.whorl.benchmarks.changes.ChangesBenchmark}.
 */
package io.whorl.benchmarks.changes;
