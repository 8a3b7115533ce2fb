package io.whorl.internal;

/** Formats counts for the messages of the host and the extensions. */
public final class CountedNoun {
    private CountedNoun() {}

    /** Formats a count with a noun whose plural adds an "s", for example {@code 1 key} or {@code 2 keys}. */
    public static String of(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
