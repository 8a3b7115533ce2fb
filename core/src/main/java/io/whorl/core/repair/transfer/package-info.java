/**
 * This node's part in moving slots between owners: copying a replica, stopping the old owner's reads, ending the move,
 * and dropping former replicas. The state that the cluster agrees on is in {@code ring}; this package has the work that
 * a node does before it may report a step as done.
 *
 * <p>Entry class: {@link io.whorl.core.repair.transfer.SlotMover}. Invariants: a move ends only once its incoming node has
 * durably stored everything that the old owner had when it stopped, or everything that enough other replicas have; a
 * replica is dropped only once every complete replica has durably stored everything that it had seen.
 *
 * <p>See docs/internals/cluster.md, "Moving a slot". {@code MovesModelTest} checks the rules.
 */
package io.whorl.core.repair.transfer;
