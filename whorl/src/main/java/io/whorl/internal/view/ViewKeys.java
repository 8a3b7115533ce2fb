package io.whorl.internal.view;

import io.whorl.api.CodecException;
import io.whorl.api.KeyTooLargeException;
import io.whorl.core.version.ByteKey;
import io.whorl.internal.feed.ImmutableTypes;
import io.whorl.internal.request.Encoding;
import java.util.Map;

/**
 * Decides under which identity a view stores a key. That is the key itself if it has value equality, so that a read
 * costs one hash look-up. Any other key, such as an array, is stored under its encoding.
 */
final class ViewKeys<K> {
    private final Encoding<K, ?> encoding;
    private final boolean isScalar;
    private volatile boolean hasEncodedIdentities;

    ViewKeys(Encoding<K, ?> encoding) {
        this.encoding = encoding;
        this.isScalar = ImmutableTypes.isScalar(encoding.keys());
    }

    /** Returns the identity of a key that was decoded from the bytes. */
    Object identityOf(K key, byte[] bytes) {
        if (isScalar) {
            return key;
        }
        K twin = encoding.decodeKey(bytes);
        if (key.equals(twin) && key.hashCode() == twin.hashCode()) {
            return key;
        }
        hasEncodedIdentities = true;
        return new ByteKey(bytes);
    }

    /** Looks up a caller's key, which may be null or of any class, in a map by identity. */
    <E> E find(Map<Object, E> byIdentity, Object key) {
        if (key == null) {
            return null;
        }
        E found = byIdentity.get(key);
        return found == null && hasEncodedIdentities ? findByEncoding(byIdentity, key) : found;
    }

    @SuppressWarnings("unchecked") // The codec rejects a key of another class.
    private <E> E findByEncoding(Map<Object, E> byIdentity, Object key) {
        try {
            return byIdentity.get(new ByteKey(encoding.key((K) key)));
        } catch (CodecException | KeyTooLargeException | IllegalArgumentException notAKey) {
            return null;
        }
    }
}
