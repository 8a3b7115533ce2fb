package io.whorl.cli.command;

import java.util.Locale;
import picocli.CommandLine.Option;

/** Asks the operator to confirm a destructive action, unless {@code --yes} was given. */
public final class ConfirmationPrompt {
    @Option(names = "--yes", description = "Do not ask for confirmation. Required without a terminal.")
    private boolean yes;

    /** Returns true if the operator confirms the action. */
    public boolean confirm(PrintingCommand command, String consequence) {
        if (yes) {
            return true;
        }
        if (!command.terminal().isAttached()) {
            throw new IllegalArgumentException(consequence + " Add --yes to confirm.");
        }
        String answer = command.terminal().prompt().get().apply(PrintableText.lines(consequence) + " Continue? [y/N] ");
        boolean agreed =
                answer != null && answer.strip().toLowerCase(Locale.ROOT).matches("y|yes");
        if (!agreed) {
            command.err().println("Nothing was changed.");
        }
        return agreed;
    }
}
