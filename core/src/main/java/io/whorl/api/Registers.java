package io.whorl.api;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Values of which every change has one winner: linearizable registers. What one caller was told, all others see from then on, and of those who
 * change a register at once one succeeds. Open them with {@code Whorl.registers}. Safe for use by many threads.
 *
 * <p>The price: nothing can be read or changed without more than half of a register's replicas. What must be writable at any time belongs into
 * a {@link Bucket}.
 *
 * <p>A condition that does not hold is a result, not an exception. All methods throw, besides what is wrong with their arguments:
 * {@link QuorumUnavailableException} if too few replicas can be reached, {@link OverloadedException} if nobody could work on it in time,
 * {@link RequestTimedOutException} if the outcome of a change is unknown; it has the {@link Operation} to repeat.
 * {@link ReplicasFailedException} says of a change that was sent several times that it was either made and followed by another, or never will be.
 */
public interface Registers<K, V> {

    /** The name of the bucket that holds them. */
    String name();

    /** What a register holds; empty if nothing. */
    Optional<Held<V>> get(K key);

    /** Puts a value where there is none. */
    Change<V> putIfAbsent(K key, V value);

    /** Puts a value in the place of the one of this version. */
    Change<V> replace(K key, long version, V value);

    /** Removes the value of this version. */
    Change<V> remove(K key, long version);

    /**
     * Puts what a function makes of the present value; if others were faster, it is called again with what they put. Updates of one
     * register on the same node or client take turns.
     *
     * @param function gets the present value, empty if there is none; must not return null, nor wait for this node
     * @return what was put
     * @throws ReplicasFailedException if others were faster until the time was over; nothing was put then
     */
    Held<V> update(K key, Function<? super Optional<V>, ? extends V> function);

    /** Names a change of this register that is yet to be made, so that it can be repeated by whoever finds the name. */
    Operation operation(K key);

    /**
     * The same registers, to make or repeat this one change: with the same method and arguments, once or many times, it takes effect once at the
     * most. Not for any other change. An exception tells of that attempt alone: an earlier one may have been applied.
     */
    Registers<K, V> with(Operation operation);

    /**
     * The same registers with another time for each call; more than an hour counts as one.
     *
     * @throws IllegalArgumentException if it is not positive
     */
    Registers<K, V> with(Duration timeout);

    /** The same registers, with calls that do not wait. */
    AsyncRegisters<K, V> async();
}
