package io.whorl.processes;

import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.api.Codec;
import io.whorl.api.Registers;
import io.whorl.backup.BackupException;
import io.whorl.backup.Restore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * A client that reads the registers of the bucket {@code seats}, by gets, scans and failing conditions. It runs with
 * the classes of {@link ReleasedVersion#THIRD}, so it uses only that version's API. Argument: contact points separated by
 * commas.
 *
 * <p>After the command {@code read VALUE}, it prints {@code reading}, reads until it finds that value, and prints {@code seen}
 * and all values that it has found. The command {@code buckets} is answered by the names of the buckets, and
 * {@code restore DIRECTORY} by {@code restore} and its outcome.
 */
public final class RegisterReaderProcess {
    private RegisterReaderProcess() {}

    public static void main(String[] arguments) throws IOException {
        try (WhorlClient client = Whorl.builder()
                .clusterName("processes")
                .contactPoints(arguments[0].split(","))
                .requestTimeout(Duration.ofMinutes(1))
                .startTimeout(Duration.ofMinutes(2))
                .connect()) {
            Registers<String, String> seats = client.registers("seats", Codec.utf8(), Codec.utf8());
            Set<String> seen = new TreeSet<>();
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ", 2);
                switch (words[0]) {
                    case "read" -> {
                        System.out.println("reading");
                        while (!seen.contains(words[1])) {
                            read(seats, seen);
                        }
                        System.out.println("seen " + seen);
                    }
                    case "buckets" ->
                        System.out.println("buckets " + client.buckets().keySet());
                    default -> System.out.println("restore " + restore(Path.of(words[1]), client));
                }
            }
        }
    }

    private static void read(Registers<String, String> seats, Set<String> seen) {
        for (String key : new String[] {"1A", "1B"}) {
            seats.get(key).ifPresent(held -> seen.add(held.value()));
            seats.putIfAbsent(key, "unexpected").current().ifPresent(held -> seen.add(held.value()));
        }
        seats.scan().stream().forEach(entry -> seen.add(entry.getValue().value()));
    }

    private static String restore(Path directory, WhorlClient client) {
        try {
            return Restore.from(directory).withRegisters().into(client).toString();
        } catch (BackupException e) {
            return e.getMessage();
        }
    }
}
