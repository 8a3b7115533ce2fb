package io.whorl.json;

import java.math.BigDecimal;
import java.util.regex.Pattern;

/** Examines the digits of JSON numbers, to tell which Java types can hold them. */
final class JsonNumbers {
    /**
     * {@link Double#toString} writes a large number like this, and with up to two surplus digits before Java 19. A
     * {@code BigDecimal} has a sign before its exponent.
     */
    private static final Pattern LARGE_DOUBLE = Pattern.compile("-?\\d\\.\\d{1,18}E\\d{1,3}");

    private JsonNumbers() {}

    /** Returns true if the nearest double is written with the same digits. */
    static boolean fitsDouble(String text) {
        double nearest;
        try {
            nearest = Double.parseDouble(text);
        } catch (NumberFormatException nonStandard) {
            return true; // Such as INF, which a mapper may allow.
        }
        String written = Double.toString(nearest);
        return written.equals(text)
                || Double.isFinite(nearest)
                        && (LARGE_DOUBLE.matcher(text).matches()
                                || new BigDecimal(written).compareTo(new BigDecimal(text)) == 0);
    }

    /** Returns a number as a {@code BigDecimal}, or as its text if it is not finite. */
    static Object parse(String text) {
        try {
            return new BigDecimal(text);
        } catch (NumberFormatException notFinite) {
            return text;
        }
    }

    static boolean hasFraction(BigDecimal number) {
        if (number.signum() == 0 || number.scale() <= 0) {
            return false;
        }
        // The first condition avoids a huge power of ten for a number like 1e-999999999.
        return number.precision() <= number.scale() || new BigDecimal(number.toBigInteger()).compareTo(number) != 0;
    }
}
