/**
 * Runs the workloads of YCSB against Whorl, Hazelcast and Cassandra. Each store has three node processes and one client
 * process, which run for the whole suite. All of them use only the loopback interface.
 *
 * <p>Entry class: {@link io.whorl.benchmarks.peers.ycsb.YcsbSuite}. May import the benchmarks' other packages.
 */
package io.whorl.benchmarks.peers.ycsb;
