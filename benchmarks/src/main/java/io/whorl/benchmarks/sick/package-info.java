/** Measures what callers see while one node process is sick. Entry class: {@link io.whorl.benchmarks.sick.SickBenchmark}. */
package io.whorl.benchmarks.sick;
