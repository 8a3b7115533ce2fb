package io.whorl.processes;

import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.backup.Mirror;
import io.whorl.backup.RunningMirror;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A program that mirrors all buckets until its input ends. For each line of input, it waits until the spare is current,
 * and prints {@code current}.
 *
 * <p>Arguments: the address of a member of the source, and that of a member of the spare.
 */
public final class MirrorProcess {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private MirrorProcess() {}

    public static void main(String[] arguments) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (WhorlClient source = connect(arguments[0]);
                WhorlClient spare = connect(arguments[1]);
                RunningMirror mirror = Mirror.of(source).to(spare)) {
            while (input.readLine() != null) {
                mirror.awaitCurrent(TIMEOUT);
                System.out.println("current");
            }
        }
    }

    private static WhorlClient connect(String address) {
        return Whorl.builder()
                .contactPoints(address)
                .requestTimeout(TIMEOUT)
                .startTimeout(TIMEOUT)
                .connect();
    }
}
