/**
 * The cluster state, which the voters agree on once per epoch, and the changes that lead from one state to the next.
 *
 * <p>Entry class: {@link io.whorl.core.ring.state.ClusterState}. A {@link io.whorl.core.ring.state.ClusterChange} is applied to a
 * {@link io.whorl.core.ring.state.ClusterStateDraft}, which delegates to {@code MemberChanges}, {@code BucketChanges},
 * {@code MoveChanges} or {@code ActorRetirementChanges}. {@link io.whorl.core.ring.state.ChangePlan} predicts the moves that
 * a change would cause. The subpackage {@code codec} has the binary formats.
 *
 * <p>Invariants:
 * <ul>
 *   <li>A state is immutable, and applying a change is a pure function with the same result on every JVM.
 *   <li>Applying a change twice has the same effect as applying it once.
 *   <li>A partition has at most one move at a time.
 * </ul>
 */
package io.whorl.core.ring.state;
