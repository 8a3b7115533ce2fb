package io.whorl.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Fails a test if Whorl logs a warning or an error, also during the test's setup or teardown. */
public final class NoWarnings implements BeforeEachCallback, AfterEachCallback {
    private static final Pattern WARNING = Pattern.compile("\\b(WARN|ERROR) +io\\.whorl\\.");

    /** A node rightly reports that a busy machine has paused it, which no test can prevent. */
    private static final String PAUSE = "has not run for";

    /** What failure detectors may conclude from a pause. Without a reported pause, these warnings fail the test too. */
    private static final Pattern AFTER_PAUSE =
            Pattern.compile(PAUSE + "|is marked dead|responds to other nodes but not|considers itself isolated");

    private CapturedLog log;

    /** Checks the logs of other processes. Pass those of a whole cluster together. */
    public static void assertNoneIn(String log) {
        boolean hasPaused = log.contains(PAUSE);
        assertThat(log.lines()
                        .filter(WARNING.asPredicate())
                        .filter(line -> !(hasPaused && AFTER_PAUSE.matcher(line).find())))
                .as("Whorl's warnings")
                .isEmpty();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        log = new CapturedLog();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        log.close();
        System.err.print(log.text());
        assertNoneIn(log.text());
    }
}
