package io.whorl.core.store.field;

import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;

/**
 * Parses a date and a time with an offset. The JDK's parsers throw for other text, and accept more with some releases.
 *
 * <pre>
 * instant = year "-" MM "-" DD ("T" | "t" | " ") hh ":" mm [":" ss ["." digits]] offset ["[" zone "]"]
 * year    = 4 digits, or a sign and 4 to 10 digits
 * offset  = "Z" | "z" | sign hh [[":"] mm [":" ss]]
 * </pre>
 *
 * <p>Digits beyond nanoseconds are ignored, and so is the zone. A leap second counts as the second before it. The
 * result must lie between {@link Instant#MIN} and {@link Instant#MAX}.
 */
public final class InstantParser {
    private static final int NANO_DIGITS = 9;
    private static final int MAX_YEAR = 1_000_000_000;

    /** The calendar repeats after 400 years. That covers the two years which {@link LocalDate} cannot represent. */
    private static final int YEARS_PER_CYCLE = 400;

    private static final long DAYS_PER_CYCLE = 146_097;

    private final byte[] text;
    private int position;
    private boolean valid = true;
    private long seconds;
    private int nanos;

    private InstantParser(byte[] text) {
        this.text = text;
    }

    /** Returns the instant that an index would find in this text, or null if there is none. */
    public static Instant parse(String text) {
        InstantParser parser = new InstantParser(TermCodec.text(text));
        return parser.run() ? Instant.ofEpochSecond(parser.seconds, parser.nanos) : null;
    }

    /** Returns the exact term of the text, or null if it is not an instant. */
    static byte[] term(byte[] text) {
        InstantParser parser = new InstantParser(text);
        return parser.run() ? TermCodec.instant(parser.seconds, parser.nanos) : null;
    }

    private boolean run() {
        long days = date();
        valid &= skip('T') || skip('t') || skip(' ');
        seconds = days * 86_400 + time() - offset();
        valid &= seconds >= Instant.MIN.getEpochSecond() && seconds <= Instant.MAX.getEpochSecond();
        return valid && (position == text.length || (skip('[') && text[text.length - 1] == ']'));
    }

    private long date() {
        int sign = skip('-') ? -1 : 1;
        boolean signed = sign < 0 || skip('+');
        int year = sign * number(4, signed ? 10 : 4, MAX_YEAR);
        valid &= skip('-');
        int month = number(2, 2, 12);
        valid &= skip('-');
        int day = number(2, 2, 31);
        valid = valid && month >= 1 && day >= 1 && day <= Month.of(month).length(Year.isLeap(year));
        long cycles = year / YEARS_PER_CYCLE;
        return valid
                ? cycles * DAYS_PER_CYCLE
                        + LocalDate.of(year % YEARS_PER_CYCLE, month, day).toEpochDay()
                : 0;
    }

    private int time() {
        int time = 3_600 * number(2, 2, 23);
        valid &= skip(':');
        time += 60 * number(2, 2, 59);
        if (skip(':')) {
            time += Math.min(59, number(2, 2, 60));
            if (skip('.')) {
                fraction();
            }
        }
        return time;
    }

    private void fraction() {
        valid &= isDigit();
        for (int digits = 0; digits < NANO_DIGITS; digits++) {
            nanos = 10 * nanos + (isDigit() ? text[position++] - '0' : 0);
        }
        while (isDigit()) {
            position++;
        }
    }

    private int offset() {
        if (skip('Z') || skip('z')) {
            return 0;
        }
        int sign = skip('-') ? -1 : 1;
        valid &= sign < 0 || skip('+');
        int offset = 3_600 * number(2, 2, 23);
        if (skip(':') || isDigit()) {
            offset += 60 * number(2, 2, 59);
            offset += skip(':') ? number(2, 2, 59) : 0;
        }
        return sign * offset;
    }

    private int number(int minDigits, int maxDigits, int max) {
        int start = position;
        long value = 0;
        while (position - start < maxDigits && isDigit()) {
            value = 10 * value + text[position++] - '0';
        }
        valid &= position - start >= minDigits && value <= max;
        return (int) Math.min(value, max);
    }

    private boolean isDigit() {
        return position < text.length && text[position] >= '0' && text[position] <= '9';
    }

    private boolean skip(char expected) {
        boolean found = position < text.length && text[position] == expected;
        position += found ? 1 : 0;
        return found;
    }
}
