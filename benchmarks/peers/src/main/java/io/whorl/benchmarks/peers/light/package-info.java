/** The processes of the suite {@code light}. Entry class: {@link io.whorl.benchmarks.peers.light.LightSuite}. */
package io.whorl.benchmarks.peers.light;
