/**
 * Compares single calls of the API with the calls that an application would otherwise use. The entry class is
 * {@link io.whorl.benchmarks.calls.CallsBenchmark}, and each comparison is a
 * {@link io.whorl.benchmarks.calls.CallComparison}.
 */
package io.whorl.benchmarks.calls;
