package io.whorl.cli;

import io.whorl.cli.command.Terminal;
import io.whorl.cli.command.UserEnvironment;
import java.util.List;
import picocli.CommandLine;

/** The {@code whorl} program. Parses the arguments, runs the command, and exits with the command's exit code. */
public final class Main {
    private Main() {}

    /** Runs a command and exits the process with its exit code. */
    public static void main(String... arguments) {
        System.exit(CommandTree.ofProcess(List.of(), arguments).execute(arguments));
    }

    /** Creates the command line for the arguments, which uses the given terminal and nothing of the environment. */
    static CommandLine commandLine(Terminal terminal, String... arguments) {
        return CommandTree.of(terminal, UserEnvironment.NONE, List.of(), arguments);
    }
}
