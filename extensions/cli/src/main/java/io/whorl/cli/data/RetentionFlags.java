package io.whorl.cli.data;

import io.whorl.api.BucketOptions;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The flags of {@code bucket create} and {@code bucket change} that limit what a bucket keeps. */
final class RetentionFlags {
    /** The parsed value of {@code none}. No number is parsed to it. */
    private static final long NONE = 0;

    private static final Pattern QUANTITY = Pattern.compile("([0-9]{1,18}) ?([a-z]*)");

    @Option(
            names = "--max-bytes",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Evict the oldest values when a node's replicas exceed this size, such as 64MB; or none.")
    private Long maxBytes;

    @Option(
            names = "--keep-changes",
            paramLabel = "TIME",
            converter = MillisConverter.class,
            description = "Remember changes for absent subscribers for this time, such as 1h; or none.")
    private Long keepChangesMillis;

    void applyTo(BucketOptions.Builder options) {
        if (maxBytes != null && maxBytes == NONE) {
            options.unbounded();
        } else if (maxBytes != null) {
            options.maxBytes(maxBytes);
        }
        if (keepChangesMillis != null && keepChangesMillis == NONE) {
            options.keepNoChanges();
        } else if (keepChangesMillis != null) {
            options.keepChanges(Duration.ofMillis(keepChangesMillis));
        }
    }

    /** Formats a size in the largest unit that divides it evenly, as {@code --max-bytes} accepts it. */
    static String sizeText(long bytes) {
        String[] units = {"B", "KB", "MB", "GB", "TB"};
        int unit = Math.min(Long.numberOfTrailingZeros(bytes) / 10, units.length - 1);
        return (bytes >> 10 * unit) + " " + units[unit];
    }

    /** Returns a positive number times the factor of its unit, or empty if the text is anything else. */
    private static Optional<Long> parse(String text, Map<String, Long> units) {
        String lowerCase = text.toLowerCase(Locale.ROOT);
        if (lowerCase.equals("none")) {
            return Optional.of(NONE);
        }
        Matcher quantity = QUANTITY.matcher(lowerCase);
        if (!quantity.matches() || !units.containsKey(quantity.group(2))) {
            return Optional.empty();
        }
        long number = Long.parseLong(quantity.group(1));
        long factor = units.get(quantity.group(2));
        return number == 0 || number > Long.MAX_VALUE / factor ? Optional.empty() : Optional.of(number * factor);
    }

    /** Parses a size into bytes. The units are powers of 1,024. */
    static final class SizeConverter implements ITypeConverter<Long> {
        private static final Map<String, Long> UNITS =
                Map.of("", 1L, "b", 1L, "kb", 1L << 10, "mb", 1L << 20, "gb", 1L << 30, "tb", 1L << 40);

        @Override
        public Long convert(String text) {
            return parse(text, UNITS)
                    .orElseThrow(
                            () -> new TypeConversionException(
                                    "'" + text
                                            + "' is not a size; expected a positive number of bytes, KB, MB, GB or TB, such as 64MB, or none"));
        }
    }

    /** Parses a time into milliseconds. */
    static final class MillisConverter implements ITypeConverter<Long> {
        private static final Map<String, Long> UNITS =
                Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

        @Override
        public Long convert(String text) {
            return parse(text, UNITS)
                    .orElseThrow(() -> new TypeConversionException("'" + text
                            + "' is not a time; expected a positive number of ms, s, m, h or d, such as 1h, or none"));
        }
    }
}
