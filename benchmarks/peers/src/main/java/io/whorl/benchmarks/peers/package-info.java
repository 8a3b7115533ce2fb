/**
 * Other embeddable stores for the side-by-side comparison. They have their own module and profile, so that building or
 * trying Whorl does not download them. Two candidates are omitted because they would add no information: Cassandra runs
 * as a separate process with its own JVM flags, and Infinispan reads only its local copy, as Ignite does.
 *
 * <p>Entry classes: {@link io.whorl.benchmarks.peers.HazelcastKind}, {@link io.whorl.benchmarks.peers.IgniteReplaceKind} and
 * their compare-and-set variants, all loaded as services. May import the suite's {@code engine} package.
 */
package io.whorl.benchmarks.peers;
