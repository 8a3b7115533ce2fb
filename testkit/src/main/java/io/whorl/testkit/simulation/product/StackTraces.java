package io.whorl.testkit.simulation.product;

import java.io.PrintWriter;
import java.io.StringWriter;

/** Formats throwables for the report of a violation. */
final class StackTraces {
    private StackTraces() {}

    /** Returns the throwable with its stack trace and its causes. */
    static String describe(Throwable thrown) {
        StringWriter text = new StringWriter();
        thrown.printStackTrace(new PrintWriter(text));
        return text.toString().stripTrailing();
    }
}
