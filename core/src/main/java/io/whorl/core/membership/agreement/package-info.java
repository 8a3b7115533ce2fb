/**
 * Agreement among the voters of one epoch on the state of the next: single-decree Paxos (Lamport, "Paxos Made Simple"),
 * with one instance per epoch. The protocol consists of immutable values that do no I/O and never wait.
 *
 * <p>Entry classes: {@link io.whorl.core.membership.agreement.Voter} is the acceptor, and {@link io.whorl.core.membership.agreement.Proposal}
 * is the proposer's state for one ballot.
 *
 * <p>Messages may be lost, duplicated and reordered. The code that drives these values must keep three rules:
 * <ol>
 *   <li>It stores and syncs the acceptor state of a {@link io.whorl.core.membership.agreement.VoterReaction} before it sends the reply.
 *   <li>A proposer first promises its ballot to itself, and that promise is durable before any other node learns of the
 *       ballot.
 *   <li>A voter counts as knowing a cluster state only when that state is durable. The batch that stores the state also
 *       deletes the acceptor state.
 * </ol>
 *
 * <p>Invariant: under these rules each epoch has exactly one state (promise P8). {@code AgreementModelTest} checks this
 * for every order of messages, losses and crashes in a small cluster.
 */
package io.whorl.core.membership.agreement;
