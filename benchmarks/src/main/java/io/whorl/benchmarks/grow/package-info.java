/**
 * Measures how fast node processes move large amounts of data, what that costs, and how it affects small requests. Entry
 * class: {@link io.whorl.benchmarks.grow.GrowBenchmark}. Uses only Whorl's public API.
 */
package io.whorl.benchmarks.grow;
