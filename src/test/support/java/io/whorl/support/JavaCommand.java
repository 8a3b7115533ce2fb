package io.whorl.support;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command of a test's child JVM, which lives for a few seconds and spends most of them on its start. */
public final class JavaCommand {
    private JavaCommand() {}

    /**
     * Returns a modifiable list with this JDK's launcher, options for a cheap start, and the given arguments. The child
     * sees as many processors as this JVM.
     */
    public static List<String> of(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:ActiveProcessorCount=" + Runtime.getRuntime().availableProcessors()));
        if (System.getProperty("os.name").equals("Linux")) {
            command.addAll(List.of("-XX:+UseTransparentHugePages", "-Xlog:pagesize=off"));
        }
        command.addAll(List.of(arguments));
        return command;
    }
}
