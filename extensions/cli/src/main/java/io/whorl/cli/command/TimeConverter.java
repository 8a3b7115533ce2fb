package io.whorl.cli.command;

import io.whorl.internal.settings.Quantities;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the value of an option that is a time. It needs a unit, unless a subclass supplies one. */
public class TimeConverter implements ITypeConverter<Duration> {
    private final String impliedUnit;

    public TimeConverter() {
        this("");
    }

    private TimeConverter(String impliedUnit) {
        this.impliedUnit = impliedUnit;
    }

    @Override
    public Duration convert(String text) {
        return Quantities.time(text.matches("\\+?[\\d.]+") ? text.replace("+", "") + impliedUnit : text)
                .orElseThrow(() -> new TypeConversionException(
                        "'" + text + "' is not a time; expected " + Quantities.EXPECTED_TIME));
    }

    /** A number alone counts seconds. */
    public static final class Seconds extends TimeConverter {
        public Seconds() {
            super("s");
        }
    }

    /** A number alone counts minutes. */
    public static final class Minutes extends TimeConverter {
        public Minutes() {
            super("m");
        }
    }

    /** A number alone counts hours. */
    public static final class Hours extends TimeConverter {
        public Hours() {
            super("h");
        }
    }
}
