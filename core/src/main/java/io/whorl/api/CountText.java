package io.whorl.api;

/** Formats counts for messages, for example {@code 1 key} or {@code 2 keys}. */
public final class CountText {
    private CountText() {}

    /**
     * Formats a count with its noun.
     *
     * @param noun the singular of a noun whose plural adds an "s", such as {@code key} or {@code former replica}
     */
    public static String of(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
