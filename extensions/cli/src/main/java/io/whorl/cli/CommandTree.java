package io.whorl.cli;

import io.whorl.cli.command.ExitCodeHandler;
import io.whorl.cli.command.FileNames;
import io.whorl.cli.command.PrivateKeyRedactor;
import io.whorl.cli.command.Terminal;
import io.whorl.cli.command.UsageErrorHandler;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;

/**
 * Assembles the commands of the {@code whorl} program. This class is not API: it is public so that the server's jar can
 * add its commands, and may change in any release.
 */
public final class CommandTree {
    private CommandTree() {}

    /**
     * Creates the command line for the standard streams of this process.
     *
     * @param serverCommands the commands that only the server's jar has
     */
    public static CommandLine ofProcess(List<?> serverCommands) {
        Terminal terminal = Terminal.ofProcess();
        // Scheduled jobs and containers often have no locale, and Java would then print '?' for non-ASCII characters.
        Charset charset = terminal.isAttached() ? System.console().charset() : StandardCharsets.UTF_8;
        return of(terminal, serverCommands)
                .setOut(new PrintWriter(System.out, true, charset))
                .setErr(new PrintWriter(System.err, true, charset));
    }

    /** Like {@link #ofProcess}, with the given terminal. */
    public static CommandLine of(Terminal terminal, List<?> serverCommands) {
        CommandLine line = new CommandLine(new RootCommand(terminal));
        serverCommands.forEach(line::addSubcommand);
        for (String name : MissingServerCommand.NAMES) {
            if (!line.getSubcommands().containsKey(name)) {
                line.addSubcommand(name, new MissingServerCommand());
            }
        }
        line.setExecutionExceptionHandler(new ExitCodeHandler());
        line.setParameterExceptionHandler(PrivateKeyRedactor.guard(new UsageErrorHandler()));
        line.registerConverter(Path.class, CommandTree::toPath);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setUsageHelpAutoWidth(true);
        line.setExpandAtFiles(false); // a key or a value may start with @
        line.setExecutionStrategy(CommandTree::run);
        return line;
    }

    private static Path toPath(String argument) {
        try {
            return FileNames.toPath(argument);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(e.getMessage());
        }
    }

    private static int run(CommandLine.ParseResult parsed) {
        CommandLine line = parsed.commandSpec().commandLine();
        // Java replaces each undecodable byte with U+FFFD, so the command would use a different key than the user
        // typed.
        if (parsed.originalArgs().stream().anyMatch(argument -> argument.indexOf('\ufffd') >= 0)) {
            line.getErr()
                    .println(
                            "whorl: an argument is not valid text in this locale; run the command with LC_ALL=C.UTF-8");
            return ExitCodeHandler.USAGE;
        }
        int code = new CommandLine.RunLast().execute(parsed);
        // Commands check their own output. This covers what picocli prints: help and the version.
        if (code == 0 && line.getOut().checkError()) {
            line.getErr().println("whorl: " + ExitCodeHandler.OUTPUT_FAILED);
            return ExitCodeHandler.REJECTED;
        }
        return code;
    }
}
