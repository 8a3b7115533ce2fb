package io.whorl.cli.command;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base class of all commands. Prints results as text, or as JSON if {@code --json} is given. */
public abstract class PrintingCommand implements Callable<Integer> {
    @Option(names = "--json", description = "Print one JSON object per line, for scripts.")
    private boolean json;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean help;

    @Spec
    private CommandSpec spec;

    /** Returns true if the command can modify anything. */
    protected boolean isMutating() {
        return true;
    }

    /** Returns true if the command may have made some of its changes before it failed with this exception. */
    protected boolean mayBePartlyApplied(Exception failure) {
        return false;
    }

    public PrintWriter out() {
        return spec.commandLine().getOut();
    }

    public PrintWriter err() {
        return spec.commandLine().getErr();
    }

    public Terminal terminal() {
        return context().terminal();
    }

    public UserEnvironment environment() {
        return context().environment();
    }

    private CommandContext context() {
        return (CommandContext) spec.root().userObject();
    }

    /** Prints {@code text}, or {@code object} as JSON if {@code --json} is given. */
    public void print(Object text, Object object) {
        printBuffered(text, object);
        flush();
    }

    /** Like {@link #print}, for one of many lines. The caller must {@link #flush} after the last one. */
    public void printBuffered(Object text, Object object) {
        String line = json ? JsonOutput.of(object) : String.valueOf(text);
        out().print(terminal().showsOutput() ? PrintableText.lines(line) : line);
        out().print(System.lineSeparator());
    }

    /** Flushes standard output, and fails the command if anything could not be written. */
    public void flush() {
        if (out().checkError()) {
            throw outputFailure();
        }
    }

    /** Writes bytes to standard output, unchanged. */
    public void printBytes(byte[] bytes) {
        System.out.write(bytes, 0, bytes.length);
        if (System.out.checkError()) {
            throw outputFailure();
        }
    }

    /** A command prints after it has made its change, and the code for a rejection promises that it made none. */
    private CommandFailedException outputFailure() {
        return new CommandFailedException(
                isMutating() ? ExitCodeHandler.UNKNOWN : ExitCodeHandler.REJECTED, ExitCodeHandler.OUTPUT_FAILED);
    }

    /** Prints a remark to standard error. */
    public void remark(String text) {
        err().println("whorl: " + PrintableText.lines(ShellWording.of(text)));
        err().flush();
    }

    /** Prints a remark to standard error, or {@code object} as JSON if {@code --json} is given. */
    public void remark(String text, Object object) {
        if (json) {
            err().println(JsonOutput.of(object));
            err().flush();
        } else {
            remark(text);
        }
    }

    public boolean isJson() {
        return json;
    }
}
