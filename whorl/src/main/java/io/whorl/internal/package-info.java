/**
 * The options of the host around the protocol, and the memory of a node. Entry class:
 * {@link io.whorl.internal.HostOptions}.
 *
 * <p>The subpackages implement {@code io.whorl}. Each imports only those before it in this list: {@code platform},
 * {@code lane} and {@code flight}; {@code call}; this package; {@code host}; {@code request}; {@code handle} and {@code register};
 * {@code catalog}, {@code admin} and {@code status}; {@code node} and {@code client}.
 *
 * <p><b>Not part of the API</b>: anything in this package and its subpackages may change in any version. Types are
 * public for the other subpackages, the testkit and the benchmarks.
 *
 * <p>Invariants of all these packages: the application's code never runs on a lane, and there is no mutable static
 * state.
 */
package io.whorl.internal;
