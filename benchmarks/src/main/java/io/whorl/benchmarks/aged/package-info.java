/** Compares a cluster that has a long history with a new one. The entry class is {@link io.whorl.benchmarks.aged.AgedBenchmark}. */
package io.whorl.benchmarks.aged;
