package io.whorl.api;

import java.util.List;
import java.util.function.Consumer;

/**
 * The changes of a bucket, from {@link Bucket#changes()}. Immutable and thread-safe: each method returns a new instance,
 * and nothing happens before {@link #subscribe} or {@link #view}.
 *
 * <p>Once faults have ended, a subscriber has received the present state of every key that was written since it began,
 * or a {@link KeyEvent.Missed} that concerns the key. Within one subscription a key never goes back to an older state,
 * except after such an event. Different keys come in no particular order, even those of one batch. Like a read with
 * R = 1, a subscriber can see a write before it is acknowledged. The expiry of a value causes no event, and an
 * expired value is never delivered.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface Changes<K, V> {
    /**
     * Limits the changes to the keys whose encoding starts with that of {@code beginning}. With keys of two parts, only
     * the partition of that partition part is followed.
     *
     * @throws IllegalArgumentException if an earlier prefix excludes all such keys
     */
    Changes<K, V> prefix(K beginning);

    /** Starts with all keys that exist, instead of from now on. Replaces an earlier {@link #after}. */
    Changes<K, V> fromBeginning();

    /**
     * Resumes after a {@link KeyEvent.Reached}. A token is good on any node or client at any time; if the changes since
     * are no longer known, the subscriber receives {@link KeyEvent.Missed}. Replaces an earlier {@link #fromBeginning}.
     *
     * @throws IllegalArgumentException if the token is damaged, or belongs to another bucket, cluster or part
     */
    Changes<K, V> after(String token);

    /**
     * Divides the keys among several consumers. Every key belongs to exactly one part, and always to the same one.
     *
     * @return {@code parts} parts, or one for each partition if there are fewer partitions
     * @throws IllegalArgumentException if {@code parts} is less than 1
     */
    List<Changes<K, V>> split(int parts);

    /**
     * Starts to deliver events, and returns once the starting position is taken: every later write is delivered.
     *
     * <p>The subscriber is called on a thread of its own, with one event at a time, and may block or use the bucket. No
     * write and no other subscriber waits for it; a slow subscriber receives fewer, newer states. If it throws, the
     * exception is logged, other keys continue, and the subscriber is called for that key again later. Tokens do not
     * pass the event until then. A key or value that the codec cannot decode is treated likewise.
     *
     * <p>The subscription outlasts the failures of other nodes. It ends when it is closed, when its node or client is
     * closed, or with a last {@link KeyEvent.Missed} when the bucket is dropped, or when a client finds another
     * cluster in place of its own.
     *
     * @throws IllegalArgumentException if the token of {@link #after} does not cover all of these keys
     * @throws QuorumUnavailableException if the changes start from now on, and some partition has no reachable replica
     * @throws ChangeRefusedException if a member runs a version without change streams
     * @throws AccessDeniedException if a client lacks the right {@code read}
     * @throws NodeClosedException if the node or client is closed
     */
    Subscription subscribe(Consumer<? super KeyEvent<K, V>> subscriber);

    /** Like {@link #view(long)}, with half of the JVM's maximum heap as the bound. */
    View<K, V> view();

    /**
     * Loads these keys into this process, and returns a live copy of them once it is {@linkplain View#awaitCurrent
     * current}. A view always starts with all keys that exist, so {@link #after} has no effect on it. The handle's read
     * timeout applies to each step of the loading, not to all of it.
     *
     * @param maxBytes the bound on the view's memory, which is estimated: 240 bytes for each key, 240 more for each index,
     *     and the sizes of the decoded key and value. Objects other than texts and byte arrays count with at least four
     *     times their encoded size
     * @throws ViewTooLargeException if the keys do not fit in the bound, or in the heap
     * @throws CodecException if the bucket has keys, but the handle's codecs can decode none of them
     * @throws RequestTimedOutException if some partition has no read quorum
     * @throws ChangeRefusedException if a member runs a version without change streams
     * @throws AccessDeniedException if a client lacks the right {@code read}
     * @throws NodeClosedException if the node or client is closed
     * @throws IllegalArgumentException if {@code maxBytes} is not positive
     */
    View<K, V> view(long maxBytes);
}
