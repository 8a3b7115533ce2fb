/**
 * Measures the storage engine alone when its data has outgrown the memory budget. The entry class is
 * {@link io.whorl.benchmarks.outgrown.OutgrownBenchmark}.
 */
package io.whorl.benchmarks.outgrown;
