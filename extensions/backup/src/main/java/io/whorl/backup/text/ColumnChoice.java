package io.whorl.backup.text;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The columns of a table, or the fields of JSON objects, that the user has chosen. If none is chosen, the file must be
 * in the export layout.
 *
 * @param ignoresExpires true if a column {@code expires} does not set the expiry
 */
public record ColumnChoice(
        Optional<String> part, Optional<String> key, Optional<String> value, boolean ignoresExpires) {
    public static final ColumnChoice NONE =
            new ColumnChoice(Optional.empty(), Optional.empty(), Optional.empty(), false);

    /** The advice for a file that is not in the export layout. */
    static final String ADVICE = "To import your own columns, choose the key with key(…), or --key, which stores each"
            + " row as a JSON object; add value(…), or --value, to store one column alone";

    /** Returns true if the file is a table, not an export. */
    public boolean isTable() {
        return part.isPresent() || key.isPresent() || value.isPresent();
    }

    String partName() {
        return part.orElse(TextLayout.PART);
    }

    String keyName() {
        return key.orElse(TextLayout.KEY);
    }

    /** Returns the name of the value's column, or empty if the whole row is the value. */
    Optional<String> valueName(boolean counters) {
        return counters ? value.or(() -> Optional.of(TextLayout.COUNT)) : value;
    }

    /** Returns the form in which names are compared: spreadsheets and people pad them and change their case. */
    static String normalize(String name) {
        return strip(name).toLowerCase(Locale.ROOT);
    }

    /** Removes padding, including no-break spaces and the byte-order marks of concatenated files. */
    static String strip(String name) {
        return name.replace('\u00a0', ' ').replace('\ufeff', ' ').strip();
    }

    /**
     * Returns the index of a column, or -1. A name that is spelled exactly as wanted takes precedence.
     *
     * @throws IllegalArgumentException if several columns match equally well
     */
    static int indexOf(List<String> names, String wanted) {
        int exact = names.indexOf(wanted);
        if (exact >= 0 && exact == names.lastIndexOf(wanted)) {
            return exact;
        }
        String normalized = normalize(wanted);
        int found = -1;
        for (int i = 0; i < names.size(); i++) {
            if (normalize(names.get(i)).equals(normalized)) {
                if (found >= 0) {
                    throw duplicate(wanted);
                }
                found = i;
            }
        }
        return found;
    }

    static IllegalArgumentException duplicate(String name) {
        return new IllegalArgumentException("two columns are named " + Excerpt.quoted(name) + "; rename one of them");
    }

    /** Returns the advice for a column that is missing. */
    String adviceFor(String missing) {
        String option = missing.equals(keyName()) ? "key" : missing.equals(partName()) ? "part" : "value";
        return "Choose one of them with " + option + "(…), or --" + option;
    }

    /**
     * Parses the text of the column {@code expires}.
     *
     * @throws IllegalArgumentException if the text is not a valid expiry
     */
    long parseExpiry(byte[] text) {
        try {
            return ExpiryText.parse(text);
        } catch (IllegalArgumentException e) {
            throw isTable()
                    ? new IllegalArgumentException(
                            e.getMessage()
                                    + ". If 'expires' is ordinary data, use ignoreExpires(), or --ignore-expires",
                            e)
                    : e;
        }
    }
}
