package io.whorl.api;

import java.util.Objects;
import java.util.function.Function;

/**
 * Turns an application's keys or values into bytes and back. Called on the calling thread (encoding) and on the callback
 * executor or the calling thread (decoding), possibly by many threads at once.
 *
 * <p>For keys, equal keys must give equal bytes. An exception that a codec throws reaches the caller as a
 * {@link CodecException}.
 *
 * @param <T> the type on the application's side
 */
public interface Codec<T> {

    /** The bytes of a value. The node copies them before it calls a codec again on this thread, so a codec may return one array of the thread's each time. */
    byte[] encode(T value);

    /**
     * The value of bytes that {@link #encode} made, perhaps by an earlier version of the application. The array belongs to the codec: the value may
     * keep it, and change it.
     */
    T decode(byte[] bytes);

    /**
     * Text as UTF-8. Text that has no UTF-8 form (unpaired surrogates) and bytes that are not UTF-8 are refused, so that
     * nothing is replaced silently.
     */
    static Codec<String> utf8() {
        return BuiltInCodecs.UTF8;
    }

    /** Whether keys have two parts, as those of {@link #composite}: then a bucket places them by the first one. */
    default boolean isComposite() {
        return false;
    }

    /**
     * Whether equal values always give equal bytes. A codec that returns false, such as an encrypting one, is rejected with an
     * {@link IllegalArgumentException} for keys, parts of keys and elements of sets, since those are looked up by their bytes. A codec that
     * wraps another should return the other's answer.
     */
    default boolean isDeterministic() {
        return true;
    }

    /**
     * Keys of two parts. In a bucket with this codec all keys with one partition part lie together, sorted by the bytes of their sort parts, and {@link Scan}
     * reads a stretch of them in order.
     */
    static <P, S> Codec<CompositeKey<P, S>> composite(Codec<P> partitions, Codec<S> sorts) {
        return new CompositeCodec<>(partitions, sorts);
    }

    /** A long as eight bytes that sort as the numbers do, negative ones first. */
    static Codec<Long> sortedInt64() {
        return BuiltInCodecs.SORTED_INT64;
    }

    /** Bytes as they are. An array that was handed in may be changed as soon as the call has returned, and one that comes back belongs to the caller. */
    static Codec<byte[]> bytes() {
        return BuiltInCodecs.BYTES;
    }

    /** A long as eight bytes, big-endian. */
    static Codec<Long> int64() {
        return BuiltInCodecs.INT64;
    }

    /** A codec of two functions. */
    static <T> Codec<T> of(Function<? super T, byte[]> encoder, Function<byte[], ? extends T> decoder) {
        Objects.requireNonNull(encoder, "encoder");
        Objects.requireNonNull(decoder, "decoder");
        return new Codec<>() {
            @Override
            public byte[] encode(T value) {
                return encoder.apply(value);
            }

            @Override
            public T decode(byte[] bytes) {
                return decoder.apply(bytes);
            }
        };
    }
}
