package io.whorl.backup.text;

import io.whorl.backup.bucket.BackupEntry;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the column {@code expires}. A time without a zone is in UTC, so that the result does not depend on the machine.
 * Text with two plausible meanings, such as {@code 01/02/2030}, is rejected.
 */
final class ExpiryText {
    static final String NEVER = "never";

    private static final int MAX_BYTES = 200;
    private static final Pattern SECONDS = Pattern.compile("\\d+(\\.\\d+)?");
    private static final Pattern TIME = Pattern.compile("(?<date>[+-]?\\d{4,10}[-/]\\d\\d[-/]\\d\\d)"
            + "(?:[t ](?<hour>\\d\\d?)(?<minute>:\\d\\d)(?<second>:\\d\\d(?:[.,]\\d{0,9})?)? ?"
            + "(?:(?:z|utc|gmt|(?<offsetHour>[+-]\\d\\d)(?::?(?<offsetRest>\\d\\d(?::\\d\\d)?))?)(?:\\[[^]]+])?)?)?");

    /** The end of the year 9999. A larger number is probably in milliseconds. */
    private static final double MAX_SECONDS = 253_402_300_800.0;

    /** March 1973. A smaller number is a lifetime, a spreadsheet's count of days, or a date without separators. */
    private static final double MIN_SECONDS = 100_000_000;

    private ExpiryText() {}

    /**
     * Returns the expiry in the representation of {@link BackupEntry#expiry}.
     *
     * @throws IllegalArgumentException if the text is not a valid expiry
     */
    static long parse(byte[] utf8) {
        if (utf8.length > MAX_BYTES) {
            throw invalid(utf8, "");
        }
        String text = new String(utf8, StandardCharsets.UTF_8).strip().toLowerCase(Locale.ROOT);
        return switch (text) {
            case "", "null", "\\n" -> BackupEntry.BUCKET_DEFAULT_EXPIRY;
            case NEVER, "infinity" -> 0;
            // 0 and negative values are reserved
            default -> Math.max(1, SECONDS.matcher(text).matches() ? fromSeconds(text, utf8) : fromTime(text, utf8));
        };
    }

    private static long fromSeconds(String text, byte[] original) {
        double seconds = Double.parseDouble(text);
        if (seconds > MAX_SECONDS) {
            throw invalid(original, ", and looks like milliseconds");
        }
        if (seconds < MIN_SECONDS) {
            throw invalid(original, ", and looks like a duration or a date that was saved as a number");
        }
        return new BigDecimal(text).movePointRight(3).longValue();
    }

    private static long fromTime(String text, byte[] original) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            throw invalid(original, "");
        }
        String hour = group(time, "hour", "00");
        try {
            return Instant.parse(time.group("date").replace('/', '-')
                            + (hour.length() == 1 ? "T0" : "T")
                            + hour
                            + group(time, "minute", ":00")
                            + group(time, "second", ":00").replace(',', '.')
                            + group(time, "offsetHour", "+00")
                            + ":"
                            + group(time, "offsetRest", "00"))
                    .toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw invalid(original, "");
        }
    }

    private static String group(Matcher time, String name, String fallback) {
        return Objects.requireNonNullElse(time.group(name), fallback);
    }

    private static IllegalArgumentException invalid(byte[] text, String guess) {
        return new IllegalArgumentException(Excerpt.quoted(text) + " is not a valid expiry" + guess
                + "; expected a date such as 2030-01-31, a time such as 2030-01-31T12:00:00Z, seconds since 1970,"
                + " null or 'never'");
    }
}
