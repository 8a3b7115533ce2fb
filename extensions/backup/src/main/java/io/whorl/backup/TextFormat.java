package io.whorl.backup;

import java.nio.file.Path;
import java.util.Locale;

/** The file formats of {@link Export} and {@link Import}. */
public enum TextFormat {
    /** One JSON object per key: {@code {"key":"alice","values":["two pears"]}}. */
    JSON_LINES,
    /**
     * One row per value, with the columns {@code key}, {@code value} and {@code expires}. Suitable for spreadsheets.
     */
    CSV;

    /**
     * Returns the format that the file's extension implies.
     *
     * @throws BackupException if the extension is not {@code .csv}, {@code .tsv}, {@code .jsonl}, {@code .ndjson} or
     *     {@code .json}, each optionally followed by {@code .gz}
     */
    public static TextFormat of(Path file) {
        String name = uncompressedName(file);
        if (name.endsWith(".csv") || name.endsWith(".tsv")) {
            return CSV;
        }
        if (name.endsWith(".jsonl") || name.endsWith(".ndjson") || name.endsWith(".json")) {
            return JSON_LINES;
        }
        if (name.matches(".*\\.(xls[xmb]?|ods|numbers)")) {
            throw new BackupException(file + " is a workbook, which is not supported; use a .csv file, which"
                    + " spreadsheets can open and save");
        }
        if (name.matches(".*\\.(zip|tar|tgz|7z|bz2|xz|zst)")) {
            throw new BackupException(file + " is an archive or has a compression that is not supported; use a .csv or"
                    + " .jsonl file, either as it is or compressed with gzip");
        }
        throw new BackupException(
                "the format of " + file + " is unknown: use the extension .jsonl or .csv, or specify the format"
                        + " with format(…), or --format in an import");
    }

    /** Returns the separator of cells that the file's extension implies: a tab for {@code .tsv}, otherwise a comma. */
    static String separatorOf(Path file) {
        return uncompressedName(file).endsWith(".tsv") ? "\t" : ",";
    }

    /** Returns true if the file has an extension other than {@code .gz}. */
    static boolean hasExtension(Path file) {
        return uncompressedName(file).contains(".");
    }

    static boolean isCompressed(Path file) {
        return name(file).endsWith(".gz");
    }

    private static String uncompressedName(Path file) {
        return name(file).replaceFirst("\\.gz$", "");
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
    }
}
