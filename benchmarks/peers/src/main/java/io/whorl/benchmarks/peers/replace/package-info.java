/** The suite {@code replace}. Entry class: {@link io.whorl.benchmarks.peers.replace.ReplaceSuite}. */
package io.whorl.benchmarks.peers.replace;
