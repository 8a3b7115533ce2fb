package io.whorl.support;

import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A small file system that is visible only to a child process, and disappears when that exits. */
public final class SmallVolume {
    private SmallVolume() {}

    /** Returns the prefix of a command that sees such a volume. Skips the test if the system does not allow that. */
    public static List<String> mountedAt(Path directory, int mib) throws InterruptedException {
        return mountedAt(List.of(directory), mib);
    }

    /** Like {@link #mountedAt(Path, int)}, with a volume for each directory. */
    public static List<String> mountedAt(List<Path> directories, int mib) throws InterruptedException {
        String mount = directories.stream()
                .map(directory -> "mount -t tmpfs -o size=" + mib + "m tmpfs '" + directory + "' && ")
                .collect(Collectors.joining("", "", "exec \"$@\""));
        List<String> prefix = List.of("unshare", "--user", "--map-root-user", "--mount", "sh", "-c", mount, "sh");
        assumeThat(canRun(prefix))
                .as("this system lets a test mount a small file system")
                .isTrue();
        return prefix;
    }

    private static boolean canRun(List<String> prefix) throws InterruptedException {
        List<String> command = new ArrayList<>(prefix);
        command.add("true");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.waitFor(Waits.LIMIT_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
