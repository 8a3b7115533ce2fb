package io.whorl.storage;

import static org.assertj.core.api.Assumptions.assumeThat;

import io.whorl.support.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A small file system that is visible only to a child process, and disappears when that exits. */
final class SmallVolume {
    private SmallVolume() {}

    /** Returns the prefix of a command that sees such a volume. Skips the test if the system does not allow that. */
    static List<String> mountedAt(Path directory, int mib) throws InterruptedException {
        String mount = "mount -t tmpfs -o size=" + mib + "m tmpfs " + directory + " && exec \"$@\"";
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
