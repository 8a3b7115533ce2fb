/**
 * Runs dozens of nodes on loopback TCP and RocksDB. Entry class: {@link io.whorl.benchmarks.nodes.ManyNodesBenchmark}.
 * Uses only Whorl's public API.
 */
package io.whorl.benchmarks.nodes;
