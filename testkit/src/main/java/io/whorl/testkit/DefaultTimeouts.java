package io.whorl.testkit;

import java.time.Duration;

/** The default timeouts of test clusters. System properties raise them for a build machine that may stall. */
final class DefaultTimeouts {
    private static final int MAX_SECONDS = 3_600;

    private DefaultTimeouts() {}

    /** Returns the timeout of a request. */
    static Duration forRequest() {
        return property("whorl.testkit.requestTimeoutSeconds", 5);
    }

    /** Returns how long a test cluster waits for its nodes to start, to notice a change, or to converge. */
    static Duration forWait() {
        return property("whorl.testkit.waitSeconds", 30);
    }

    private static Duration property(String name, int defaultSeconds) {
        String text = System.getProperty(name, Integer.toString(defaultSeconds));
        int seconds = text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : 0;
        if (seconds < 1 || seconds > MAX_SECONDS) {
            throw new IllegalArgumentException(
                    "the system property " + name + " must be 1 to " + MAX_SECONDS + ", but was '" + text + "'");
        }
        return Duration.ofSeconds(seconds);
    }
}
