package io.whorl.server;

import io.whorl.cli.CommandTree;
import java.util.List;

/** The {@code whorl} program of the server's jar: all commands of the client, and those that run nodes. */
public final class ServerMain {
    private ServerMain() {}

    /** Runs a command and exits the process with its exit code. */
    public static void main(String... arguments) {
        System.exit(CommandTree.ofProcess(commands(), arguments).execute(arguments));
    }

    static List<?> commands() {
        return List.of(ServeCommand.withFlags(), DevCommand.class, ConsoleCommand.class);
    }
}
