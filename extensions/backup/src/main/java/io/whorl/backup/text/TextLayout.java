package io.whorl.backup.text;

import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.backup.bucket.BackupEntry;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Converts the entries of a bucket to and from text fields. A composite key has the fields {@code part} and
 * {@code key}, and a counter has {@code count} instead of {@code value}. Bytes are written as UTF-8, or as Base64 in
 * fields whose names end in {@code 64}, such as {@code key64} and {@code value64}.
 *
 * @param composite true if keys are composite
 * @param counters true if values are counters
 * @param base64 true if bytes are written as Base64
 * @param expiring true if values expire by default
 */
public record TextLayout(boolean composite, boolean counters, boolean base64, boolean expiring) {
    static final String BASE64 = "64";
    static final String PART = "part";
    static final String KEY = "key";
    static final String VALUE = "value";
    static final String COUNT = "count";
    static final String EXPIRES = "expires";
    static final int MAX_VALUE_BYTES = 8 << 20;
    /** Enough for the largest value in Base64, plus surrounding spaces. */
    static final int MAX_BASE64_BYTES = 11 << 20;

    /** The stored value of a set's element. */
    static final byte[] NO_VALUE = new byte[0];

    private static final int MAX_KEY_BYTES = 64 << 10;
    private static final int MAX_COUNT_BYTES = 1 << 10;

    private static final Codec<CompositeKey<byte[], byte[]>> COMPOSITE_CODEC =
            Codec.composite(Codec.bytes(), Codec.bytes());

    /** Thrown if an entry cannot be exported without Base64. */
    public static final class NotTextException extends RuntimeException {
        private static final long serialVersionUID = 1;

        NotTextException(String message) {
            super(message);
        }
    }

    public static TextLayout of(BucketOptions options, boolean base64) {
        return new TextLayout(
                options.partitionKeys(),
                options.counters(),
                base64,
                options.expireAfter().isPresent());
    }

    /**
     * The text fields of an entry.
     *
     * @param part the partition key of a composite key, or null for a simple key
     * @param values the values, or the number for a counter
     * @param expires the expiry time in ISO 8601, {@code never}, or an empty string for the bucket's default
     */
    record TextEntry(String part, String key, List<String> values, String expires) {}

    /**
     * Converts an entry to text.
     *
     * @throws NotTextException if Base64 is off and the key or a value is not valid UTF-8
     */
    TextEntry toText(BackupEntry entry) {
        List<String> values = new ArrayList<>();
        for (byte[] value : entry.values()) {
            values.add(counters ? Codec.int64().decode(value).toString() : toText(value, entry));
        }
        String expires = expiryText(entry.expiry());
        if (!composite) {
            return new TextEntry(null, toText(entry.key(), entry), values, expires);
        }
        CompositeKey<byte[], byte[]> key = COMPOSITE_CODEC.decode(entry.key());
        return new TextEntry(toText(key.partition(), entry), toText(key.sort().orElseThrow(), entry), values, expires);
    }

    private String expiryText(long expiry) {
        if (expiry == (counters ? BackupEntry.PERMANENT_COUNTER : 0)) {
            return expiring ? ExpiryText.NEVER : "";
        }
        return counters ? "" : Instant.ofEpochMilli(expiry).toString();
    }

    private String toText(byte[] bytes, BackupEntry entry) {
        return base64
                ? Base64.getEncoder().encodeToString(bytes)
                : utf8(bytes)
                        .orElseThrow(() -> new NotTextException("the entry with key " + printable(entry.key())
                                + " is not UTF-8 text: export the bucket with base64(), or --base64"));
    }

    private static Optional<String> utf8(byte[] bytes) {
        try {
            return Optional.of(Codec.utf8().decode(bytes));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static String printable(byte[] key) {
        return utf8(key)
                .filter(text -> text.chars().noneMatch(Character::isISOControl))
                .map(Excerpt::quoted)
                .orElseGet(() -> Excerpt.of(Base64.getEncoder().encodeToString(key)) + " (Base64)");
    }

    /**
     * Returns the stored bytes of a key.
     *
     * @param part the text of a composite key's partition key, or null for a simple key
     * @throws IllegalArgumentException if the key is invalid
     */
    byte[] parseKey(byte[] part, byte[] text) {
        byte[] key = requireAtMost(MAX_KEY_BYTES, bytes(text), "key");
        if (key.length == 0) {
            throw emptyKey();
        }
        if (!composite) {
            return key;
        }
        byte[] partitionKey = requireAtMost(MAX_KEY_BYTES, bytes(part), "key");
        return requireAtMost(MAX_KEY_BYTES, COMPOSITE_CODEC.encode(CompositeKey.of(partitionKey, key)), "key");
    }

    static IllegalArgumentException emptyKey() {
        return new IllegalArgumentException("the key is empty; add a key, or delete the entry");
    }

    /**
     * Returns the stored bytes of a value, or of a counter's number.
     *
     * @throws IllegalArgumentException if the value is invalid
     */
    byte[] parseValue(byte[] text) {
        return counters ? Codec.int64().encode(parseCount(text)) : requireAtMost(MAX_VALUE_BYTES, bytes(text), "value");
    }

    private static byte[] requireAtMost(int maxBytes, byte[] bytes, String fieldName) {
        if (bytes.length > maxBytes) {
            throw new IllegalArgumentException(
                    "a " + fieldName + " has " + bytes.length + " bytes; expected at most " + maxBytes);
        }
        return bytes;
    }

    private static long parseCount(byte[] text) {
        try {
            requireAtMost(MAX_COUNT_BYTES, text, "count");
            return Long.parseLong(new String(text, StandardCharsets.UTF_8).strip());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    Excerpt.quoted(text) + " is not an integer, which a counter requires", e);
        }
    }

    private byte[] bytes(byte[] text) {
        if (!base64) {
            return text;
        }
        int start = 0;
        int end = text.length;
        while (start < end && Character.isWhitespace(text[start])) {
            start++;
        }
        while (start < end && Character.isWhitespace(text[end - 1])) {
            end--;
        }
        try {
            return Base64.getDecoder().decode(end - start == text.length ? text : Arrays.copyOfRange(text, start, end));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(Excerpt.quoted(text) + " is not Base64", e);
        }
    }
}
