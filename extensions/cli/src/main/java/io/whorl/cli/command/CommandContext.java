package io.whorl.cli.command;

/** Implemented by the top-level command, so that subcommands can find their process without depending on its class. */
public interface CommandContext {
    /** Returns the terminal on which commands ask for confirmation. */
    Terminal terminal();

    /** Returns the environment variables and the home directory. */
    UserEnvironment environment();
}
