/**
 * The ports: the interfaces through which the protocol accesses the outside world.
 *
 * <p>Entry classes: {@link io.whorl.core.spi.Lane}, {@link io.whorl.core.spi.RandomSource},
 * {@link io.whorl.core.spi.Transport} and {@link io.whorl.core.spi.StorageEngine}. Production implements them with
 * threads, sockets and RocksDB. The simulator implements all of them with one event queue.
 *
 * <p>Invariant: no other code in core reads a clock, draws a random number, starts a thread or accesses a file. A node
 * in the simulator is therefore the same object as in production.
 */
package io.whorl.core.spi;
