/**
 * The handles of linearizable registers. Entry class: {@link io.whorl.internal.register.RegistersHandle}.
 * {@link io.whorl.internal.register.RegisterOps} defines each operation once, and locks and transactions build their
 * requests from its steps. {@code RegisterMap} is the view as a map.
 *
 * <p>Invariant: a change that is repeated after a timeout keeps its operation number, so it takes effect at most once.
 */
package io.whorl.internal.register;
