package io.whorl.cli.command;

import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports arguments that cannot be parsed: the problem, any similar names, and where to find help. */
public final class UsageErrorHandler implements IParameterExceptionHandler {
    @Override
    public int handleParseException(ParameterException failure, String[] arguments) {
        CommandLine command = failure.getCommandLine();
        PrintWriter err = command.getErr();
        err.println("whorl: " + PrintableText.lines(ShellWording.of(failure.getMessage())));
        boolean suggested = UnmatchedArgumentException.printSuggestions(failure, err);
        if (!suggested && !command.getSubcommands().isEmpty()) {
            command.usage(err);
        } else {
            String name = command.getCommandSpec().qualifiedName();
            err.println("See '" + name.replaceFirst("^whorl", "whorl help") + "'.");
        }
        err.flush();
        return ExitCodeHandler.USAGE;
    }
}
