package io.whorl.cli;

import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a script that completes commands and options in a shell. */
@Command(
        name = "completion",
        description = "Prints a script that completes commands and options in bash and zsh.",
        mixinStandardHelpOptions = true,
        footer = {"", "Examples:", "  source <(whorl completion bash)", "  source <(whorl completion zsh)"})
final class CompletionCommand implements Callable<Integer> {
    private enum Shell {
        BASH,
        ZSH
    }

    @Parameters(arity = "0..1", paramLabel = "SHELL", description = "bash or zsh. Default: bash.")
    private Shell shell = Shell.BASH;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        if (shell == Shell.ZSH) {
            // The script uses zsh's emulation of bash completion, which needs zsh's own completion system.
            spec.commandLine().getOut().print("(( $+functions[compdef] )) || { autoload -U compinit && compinit; }\n");
        }
        spec.commandLine().getOut().print(AutoComplete.bash("whorl", spec.root().commandLine()));
        return 0;
    }
}
