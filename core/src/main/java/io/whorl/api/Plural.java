package io.whorl.api;

/** Formats counts for the texts of this package, which imports no other. */
final class Plural {
    private Plural() {}

    /** Formats a count with a noun whose plural adds an "s", for example {@code 1 key} or {@code 2 keys}. */
    static String of(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
