package io.whorl.api;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A handle on a named set of keys and values. Handles are cheap, immutable and safe for use by many threads.
 *
 * <pre>{@code
 * Bucket<String, String> carts = node.bucket("carts", Codec.utf8(), Codec.utf8());
 * carts.put("alice", "book");
 * Optional<String> cart = carts.get("alice");
 * }</pre>
 *
 * <p>Reads and writes wait for their outcome; {@link #async()} has the same calls without waiting. Besides the exceptions named at each of
 * them, they throw:
 *
 * <ul>
 *   <li>{@link QuorumUnavailableException} when too few replicas are reachable; not applied
 *   <li>{@link ReplicasFailedException} when so many failed that the quorum is out of reach
 *   <li>{@link RequestTimedOutException} at the deadline (default 5 s), {@link RequestInterruptedException} when interrupted
 *   <li>{@link OverloadedException}, {@link StorageFullException}: refused at once; not applied
 *   <li>{@link BucketMismatchException} when nodes disagree about the bucket's options; not applied
 *   <li>{@link KeyTooLargeException} for a key over 64 KiB, {@link CodecException} when a codec fails
 *   <li>{@link NodeClosedException}, {@link StorageFailureException} when the node is no longer serving
 *   <li>{@link NullPointerException}, and {@link IllegalArgumentException} for an empty key
 *   <li>{@link IllegalStateException} when called on a thread on which the node does its own work
 * </ul>
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface Bucket<K, V> {

    /** The name under which the cluster knows the bucket. */
    String name();

    /** What the cluster agreed on about the bucket. */
    BucketOptions options();

    /**
     * The value of a key, or empty if the key is absent. If there are siblings, this handle's resolver makes one value of them; the
     * siblings stay stored until a write replaces them.
     */
    Optional<V> get(K key);

    /** All values of a key, with a causal context to pass to the write that is based on them. */
    Versioned<V> fetch(K key);

    /**
     * Writes a value. It replaces at least everything that was acknowledged before this call began, if write quorums overlap (2·W &gt; N,
     * as by default). Of two puts at the same moment the newer one stays, or both do, as siblings.
     *
     * @return what was written and what it replaced, as a context for the write that follows from it
     * @throws ValueTooLargeException if the encoded value is over the limit (default 1 MiB); not applied
     */
    CausalContext put(K key, V value);

    /**
     * Writes a value that replaces exactly what the context has seen; everything else stays beside it as siblings.
     *
     * @return the context and what was written: a write with it replaces both, and no sibling that stood beside them unread
     * @throws ValueTooLargeException if the encoded value is over the limit (default 1 MiB); not applied
     * @throws IllegalArgumentException if the context belongs to another cluster, bucket or key
     */
    CausalContext put(K key, V value, CausalContext context);

    /**
     * Removes a key's values: at least everything that a write quorum of the key's replicas acknowledged before this call began, if write
     * quorums overlap. Fallback nodes do not know those values, so the call fails unless half of the replicas acknowledge it.
     */
    CausalContext delete(K key);

    /**
     * Removes exactly what the context has seen; a concurrent write stays.
     *
     * @throws IllegalArgumentException if the context belongs to another cluster, bucket or key
     */
    CausalContext delete(K key, CausalContext context);

    /**
     * Replaces a key's value by what a function makes of it: reads the key, reduces siblings by this handle's resolver, calls the function,
     * and writes its result if the key still has the values that were read. If it has others by then, the function is called again with
     * those. So no update is lost to another, from whichever threads and nodes they come.
     *
     * <p>The function should have no effects besides its result, since it may be called several times; it is given a value that was
     * decoded for it alone. What it throws ends the update, and nothing is written. It must not return null; use {@link #delete} to
     * remove a key. Updates of one key on one node go on one after the other. The time of the function's first call does not count toward
     * the write's timeout.
     *
     * <p>While the network is split or a replica moves, updates on two sides may both be made, and leave siblings; in a last-write-wins
     * bucket the later one wins. A put or delete without a context is not serialized with updates: of two at once either may win.
     *
     * @return what was written
     * @throws UnresolvedSiblingsException if there are siblings and this handle has no resolver of its own; not applied
     * @throws ReplicasFailedException also if until the deadline others had changed the key each time after it was read; not applied
     */
    V update(K key, Function<? super Optional<V>, ? extends V> function);

    /**
     * The values of many keys, each read as by {@link #get}; absent keys are left out. A key of the result is the object that was given.
     *
     * <p>This and the other calls for many keys encode and check all that they are given before they send anything. Then each key is a
     * request of its own, several hundred of them at a time; what the node is too busy for is tried again. The timeout is that of the whole
     * call. Without one of the handle's own it is the node's, and a millisecond more for each key.
     *
     * <p>Up to 1,000 keys with one {@linkplain Codec#composite partition part} are read together, as of one instant, if as many nodes that hold them
     * answer as the read quorum says: so a {@link Batch} is seen as a whole.
     *
     * @return in the order of the keys; unmodifiable
     * @throws PartialFailureException if any key fails, also because the node closes or the calling thread is interrupted; it has the
     *     values of the others
     */
    default Map<K, V> getAll(Collection<? extends K> keys) {
        return OneByOne.getAll(this, keys);
    }

    /**
     * Writes many values, each as by {@link #put(Object, Object)}; see {@link #getAll}. Not atomic: others can see some of them before all are
     * written.
     *
     * @throws PartialFailureException if any key fails; all others were written
     * @throws ValueTooLargeException if a value is too large; nothing was written
     */
    default void putAll(Map<? extends K, ? extends V> entries) {
        OneByOne.putAll(this, entries);
    }

    /**
     * Removes many keys, each as by {@link #delete(Object)}; see {@link #getAll}. Not atomic.
     *
     * @throws PartialFailureException if any key fails; all others were removed
     */
    default void deleteAll(Collection<? extends K> keys) {
        OneByOne.deleteAll(this, keys);
    }

    /**
     * Begins a batch: several writes that are made as one. Nothing is sent before it is committed.
     *
     * @throws IllegalArgumentException if the bucket's keys do not have {@linkplain Codec#composite two parts}
     */
    default Batch<K, V> batch() {
        throw new UnsupportedOperationException("this bucket is not one of a node");
    }

    /**
     * Gives the current value of a key a new expiry, and changes nothing else. Each sibling keeps its value and its timestamp, and no
     * resolver is called. A touch that races with {@link #delete(Object)} or {@link #put(Object, Object)} neither revives the deleted value
     * nor hides the new one.
     *
     * <p>A touch is a write: a context that was fetched before it does not cover the touched value. It needs half of the key's replicas,
     * whatever fallback nodes are available, and otherwise fails as {@link #update} does. After a failure some of the siblings may have the
     * new expiry; it is safe to repeat the call.
     *
     * @param expireAfter from now on, 1 millisecond to 100 years
     * @return false if the key is absent, or has expired
     * @throws IllegalArgumentException if the time is out of its bounds
     */
    default boolean touch(K key, Duration expireAfter) {
        throw new UnsupportedOperationException("this bucket is not one of a node");
    }

    /** Lists the keys and their values; see {@link Scan}. */
    default Scan<K, V> scan() {
        throw new UnsupportedOperationException("this bucket is not one of a node");
    }

    /** As {@link #scan}, and of each key all that {@link #fetch} brings: every sibling, when they expire, and a context. */
    default Scan<K, Versioned<V>> scanVersions() {
        throw new UnsupportedOperationException(getClass().getName() + " has no scans");
    }

    /**
     * Shows which node has which versions of a key, and which nodes keep hints of it; never the values. Use it to find out why a read does
     * not return what was written: {@code toString} of the result is a table. Asks up to 64 nodes, and waits for each at most for this
     * handle's read timeout; nodes that do not answer are in the result as such.
     */
    default KeyReport explain(K key) {
        throw new UnsupportedOperationException("this bucket is not one of a node");
    }

    /** The nodes that hold copies of the key, the most preferred first. Asks no other node. */
    List<Holder> holders(K key);

    /** This bucket with another resolver. */
    Bucket<K, V> resolvedBy(Resolver<V> resolver);

    /** This bucket, read with these options. */
    Bucket<K, V> with(ReadOptions options);

    /** This bucket, written with these options. */
    Bucket<K, V> with(WriteOptions options);

    /** This handle with calls that do not wait. */
    AsyncBucket<K, V> async();
}
