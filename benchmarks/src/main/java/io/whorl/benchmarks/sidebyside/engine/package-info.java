/**
 * The interface that a store under measurement implements.
 *
 * <p>Entry class: {@link io.whorl.benchmarks.sidebyside.engine.Engine}. Imports nothing from Whorl.
 */
package io.whorl.benchmarks.sidebyside.engine;
