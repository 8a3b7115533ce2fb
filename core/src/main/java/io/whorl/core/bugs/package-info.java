/**
 * Planted bugs: deliberate violations of the protocol that tests enable to prove that the simulator's checkers detect
 * them.
 *
 * <p>Entry class: {@link io.whorl.core.bugs.PlantedBugs}. Imports nothing, so every package of core may use it.
 *
 * <p>Invariants: only a simulated node enables a bug, and at most one; every use is a guard with a single
 * statement, so that the code is the correct algorithm when the guarded blocks are skipped.
 */
package io.whorl.core.bugs;
