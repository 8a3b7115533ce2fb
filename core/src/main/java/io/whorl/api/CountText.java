package io.whorl.api;

/**
 * Formats counts for messages, for example {@code 1 key} or {@code 2 keys}.
 *
 * @deprecated This class is not meant for applications. It stays so that programs which use it keep working.
 */
@Deprecated
public final class CountText {
    private CountText() {}

    /**
     * Formats a count with its noun.
     *
     * @param noun the singular of a noun whose plural adds an "s", such as {@code key} or {@code former replica}
     */
    public static String of(long count, String noun) {
        return Plural.of(count, noun);
    }
}
