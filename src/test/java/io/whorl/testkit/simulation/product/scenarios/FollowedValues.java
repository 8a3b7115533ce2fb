package io.whorl.testkit.simulation.product.scenarios;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.whorl.api.Codec;
import java.util.Arrays;
import java.util.List;

/**
 * The values of a {@link FollowerWorkload}. A value is a short unique text, such as {@code 17/2000}, whose encoding is
 * padded to the size that follows the slash. A prefix marks the values that expire, and those that followers cannot decode.
 */
final class FollowedValues {
    static final String EXPIRING = "~";
    static final String UNDECODABLE = "!";

    /** Decodes every value. */
    static final Codec<String> CODEC = Codec.of(FollowedValues::encode, FollowedValues::decode);

    /** Throws for the values that are marked as undecodable. */
    static final Codec<String> REJECTING_CODEC = Codec.of(FollowedValues::encode, FollowedValues::decodeOrReject);

    private FollowedValues() {}

    static String of(String mark, int number, int size) {
        return mark + number + "/" + size;
    }

    static boolean expires(String value) {
        return value.startsWith(EXPIRING);
    }

    static boolean isUndecodable(String value) {
        return value.startsWith(UNDECODABLE);
    }

    /** A resolver that keeps all siblings, so that a view or a {@code get} reveals the whole state of a key. */
    static String join(List<String> siblings) {
        return String.join(" ", siblings.stream().sorted().toList());
    }

    /** Returns the sorted siblings of a resolved value, which is null for an absent key. */
    static List<String> split(String resolved) {
        return resolved == null ? List.of() : List.of(resolved.split(" "));
    }

    private static byte[] encode(String value) {
        int size = value.contains(" ") ? 0 : Integer.parseInt(value.substring(value.indexOf('/') + 1));
        return Arrays.copyOf(value.getBytes(US_ASCII), Math.max(size, value.length()));
    }

    private static String decode(byte[] bytes) {
        int length = 0;
        while (length < bytes.length && bytes[length] != 0) {
            length++;
        }
        return new String(bytes, 0, length, US_ASCII);
    }

    private static String decodeOrReject(byte[] bytes) {
        String value = decode(bytes);
        if (isUndecodable(value)) {
            throw new NoClassDefFoundError("the scenario rejects " + value);
        }
        return value;
    }
}
