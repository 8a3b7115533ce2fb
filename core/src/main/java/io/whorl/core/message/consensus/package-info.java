/**
 * The values that the two consensus protocols send in their messages: ballots and acceptances for the agreement on
 * epochs, and terms, records and ages for linearizable registers.
 *
 * <p>Entry classes: {@link io.whorl.core.message.consensus.Ballot} and {@link io.whorl.core.message.consensus.Term}.
 * The protocols themselves are in {@code membership.agreement} and {@code register}.
 *
 * <p>Invariant: ballots and terms are totally ordered, and each belongs to one attempt by one node.
 */
package io.whorl.core.message.consensus;
