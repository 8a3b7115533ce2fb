package io.whorl.cli;

import io.whorl.cli.command.Terminal;
import java.util.List;
import picocli.CommandLine;

/** The {@code whorl} program. Parses the arguments, runs the command, and exits with the command's exit code. */
public final class Main {
    private Main() {}

    /** Runs a command and exits the process with its exit code. */
    public static void main(String... arguments) {
        System.exit(CommandTree.ofProcess(List.of()).execute(arguments));
    }

    /** Creates the command line, which uses the given terminal for confirmations. */
    static CommandLine commandLine(Terminal terminal) {
        return CommandTree.of(terminal, List.of());
    }
}
