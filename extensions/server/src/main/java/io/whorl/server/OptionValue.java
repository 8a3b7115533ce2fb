package io.whorl.server;

import io.whorl.cli.command.OptionText;
import io.whorl.cli.command.UserEnvironment;
import io.whorl.core.ring.Address;
import io.whorl.transport.tls.SecretRedactor;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of one option. Each conversion throws an {@link IllegalArgumentException} that names the text's origin.
 *
 * @param origin the flag, the environment variable, or the property and its file
 * @param environment supplies the home directory for a path
 */
record OptionValue(String origin, OptionText written, UserEnvironment environment) {
    static final String LOOPBACK = "127.0.0.1";

    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,18}) ?([a-z]*)");
    private static final Map<String, Integer> SIZE_SHIFTS =
            Map.of("", 0, "b", 0, "kb", 10, "kib", 10, "mb", 20, "mib", 20, "gb", 30, "gib", 30, "tb", 40, "tib", 40);
    private static final Map<String, ChronoUnit> TIME_UNITS = Map.of(
            "ms", ChronoUnit.MILLIS,
            "s", ChronoUnit.SECONDS,
            "m", ChronoUnit.MINUTES,
            "min", ChronoUnit.MINUTES,
            "h", ChronoUnit.HOURS,
            "d", ChronoUnit.DAYS);

    /** Creates the value of a flag that is not a path. */
    OptionValue(String flag, String argument) {
        this(flag, OptionText.ofArgument(argument), UserEnvironment.NONE);
    }

    String text() {
        return written.text();
    }

    int asInt() {
        try {
            return Integer.parseInt(text());
        } catch (NumberFormatException e) {
            throw invalid("a whole number");
        }
    }

    boolean asBoolean() {
        if (!text().matches("(?i)true|false")) {
            throw invalid("true or false");
        }
        return Boolean.parseBoolean(text());
    }

    /** A kilobyte has 1,024 bytes, as in Spring Boot. */
    long asBytes() {
        Matcher amount = AMOUNT.matcher(text().toLowerCase(Locale.ROOT));
        if (amount.matches() && SIZE_SHIFTS.containsKey(amount.group(2))) {
            long count = Long.parseLong(amount.group(1));
            int shift = SIZE_SHIFTS.get(amount.group(2));
            if (shift < Long.numberOfLeadingZeros(count)) {
                return count << shift;
            }
        }
        throw invalid("a size such as 512KB, 256MB or 1GB");
    }

    Duration asDuration() {
        Matcher amount = AMOUNT.matcher(text().toLowerCase(Locale.ROOT));
        try {
            return amount.matches() && TIME_UNITS.containsKey(amount.group(2))
                    ? Duration.of(Long.parseLong(amount.group(1)), TIME_UNITS.get(amount.group(2)))
                    : Duration.parse(text());
        } catch (DateTimeParseException | ArithmeticException e) {
            throw invalid("a time with its unit, such as 500ms, 30s, 2m, 1h or 7d");
        }
    }

    /** A port alone means that port on the loopback interface. */
    Address asAddress() {
        try {
            return Address.parse(text().matches("\\d+") ? LOOPBACK + ":" + text() : text());
        } catch (IllegalArgumentException e) {
            throw invalid("HOST:PORT, such as 10.0.0.1:7701 or [::1]:7701");
        }
    }

    Path asPath() {
        if (SecretRedactor.looksLikeKey(text())) {
            throw invalid("the name of a file, not its content");
        }
        try {
            return written.toPath(environment);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(origin + " was '" + text() + "': " + e.getMessage(), e);
        }
    }

    String[] asList() {
        return text().split("\\s*,\\s*");
    }

    IllegalArgumentException invalid(String expected) {
        return new IllegalArgumentException(
                origin + " was '" + SecretRedactor.redact(text()) + "'; expected " + expected);
    }
}
