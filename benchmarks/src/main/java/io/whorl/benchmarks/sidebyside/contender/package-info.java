/**
 * The stores under comparison. Each does what its description says, and takes no shortcuts to improve its results.
 *
 * <p>Entry class: {@link io.whorl.benchmarks.sidebyside.contender.EngineRegistry}. May import Whorl and
 * {@code engine}. Only the counting classes use Whorl's internals.
 */
package io.whorl.benchmarks.sidebyside.contender;
