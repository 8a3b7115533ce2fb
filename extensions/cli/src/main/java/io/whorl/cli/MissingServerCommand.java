package io.whorl.cli;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** Takes the place of a command that only the server's jar has, and tells the user where to find it. */
@Command(description = "Requires whorl-server.jar.")
final class MissingServerCommand implements Callable<Integer> {
    static final List<String> NAMES = List.of("serve", "dev", "console");

    /** Accepts all arguments, so that the user gets the advice instead of a complaint about an option. */
    @Unmatched
    private List<String> arguments;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        throw new IllegalArgumentException("whorl.jar is only a client; run 'java -jar whorl-server.jar " + spec.name()
                + "'. 'mvn package -pl extensions/server -am' builds that jar in extensions/server/target");
    }
}
