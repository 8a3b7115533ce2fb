package io.whorl.cli.backup;

import io.whorl.backup.Progress;
import io.whorl.cli.command.PrintingCommand;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.Consumer;

/** A progress bar that is redrawn in place on one line. Prints nothing unless a terminal is attached. Thread-safe. */
final class ProgressBar implements Consumer<Progress>, AutoCloseable {
    private static final int WIDTH = 30;

    private final PrintWriter err;
    private final boolean enabled;
    private int length;

    ProgressBar(PrintingCommand command) {
        this.err = command.err();
        this.enabled = command.terminal().isAttached();
    }

    @Override
    public synchronized void accept(Progress progress) {
        if (enabled) {
            int done = WIDTH * progress.parts() / Math.max(1, progress.allParts());
            String line = String.format(
                    Locale.ROOT,
                    "%s [%s%s] %,d %s",
                    progress.bucket(),
                    "=".repeat(done),
                    " ".repeat(WIDTH - done),
                    progress.keys(),
                    progress.keys() == 1 ? "key" : "keys");
            err.print("\r" + line + " ".repeat(Math.max(0, length - line.length())));
            err.flush();
            length = line.length();
        }
    }

    /** Erases the progress bar. */
    @Override
    public synchronized void close() {
        if (length > 0) {
            err.print("\r" + " ".repeat(length) + "\r");
            err.flush();
        }
    }
}
