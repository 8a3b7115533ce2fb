package io.whorl.cli;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Describes a command. Unlike picocli's own help command, it follows a path such as {@code bucket create}. */
@Command(
        name = "help",
        description = "Describes a command, with examples.",
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  whorl help bucket create"})
final class HelpCommand implements Callable<Integer> {
    @Parameters(paramLabel = "COMMAND", description = "The command. Default: list all commands.")
    private List<String> words = List.of();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        CommandLine command = spec.root().commandLine();
        for (String word : words) {
            CommandLine next = command.getSubcommands().get(word);
            if (next == null) {
                throw new IllegalArgumentException("there is no command '"
                        + command.getCommandSpec().qualifiedName() + " " + word + "'; 'whorl help' lists the commands");
            }
            command = next;
        }
        command.usage(spec.commandLine().getOut());
        return 0;
    }
}
