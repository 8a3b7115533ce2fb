/**
 * Actor retirement: removes the actors of ended incarnations from seen-sets and contexts. The coordinator collects the
 * candidates, has them frozen, gathers what every replica has seen of them, and has them retired if all replicas agree.
 *
 * <p>Entry class: {@link io.whorl.core.repair.retirement.RetirementCoordinator}.
 *
 * <p>Invariants: the current incarnation of a member is never frozen. Actors are retired only after every member has
 * durably reported for that same freeze. A message is checked for dots of frozen actors before it is accepted.
 *
 * <p>See the section on actor retirement in docs/internals/cluster.md.
 */
package io.whorl.core.repair.retirement;
