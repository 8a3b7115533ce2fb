package io.whorl.internal.damage;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.internal.HostOptions;
import io.whorl.internal.NodeMemory;
import io.whorl.support.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's advice for a node that has value 1 in a table file, and value 2 in its log. */
class UnopenableDatabaseTest {
    @TempDir
    Path directory;

    @BeforeEach
    void write() {
        for (int key = 1; key <= 2; key++) {
            try (Whorl node = start()) {
                bucket(node).put(key, value(key));
            }
        }
    }

    @Test
    void a_single_node_serves_the_rest_once_the_loss_of_a_table_file_is_accepted() throws IOException {
        Path table = largest(".sst");
        Files.delete(table);
        assertThatThrownBy(this::start).hasMessageContaining(table.getFileName().toString());

        Files.createFile(table);
        try (Whorl node = start()) {
            await("the quarantine").until(() -> !node.status().inDoubt().isEmpty());
            node.acceptLoss("values", OptionalInt.empty());
            await("the repair")
                    .ignoreExceptions()
                    .untilAsserted(() -> bucket(node).put(3, value(3)));

            assertThat(bucket(node).scan().keys()).containsExactlyInAnyOrder(2, 3);
        }
    }

    @Test
    void a_single_node_serves_its_table_files_once_a_damaged_log_is_given_up() throws IOException {
        Path log = largest(".log");
        byte[] bytes = Files.readAllBytes(log);
        bytes[bytes.length / 2] ^= 1;
        Files.write(log, bytes);
        assertThatThrownBy(this::start).hasMessageContaining("had been synced");

        Files.write(log, new byte[0]);
        Files.delete(directory.resolve("DURABLE"));
        try (Whorl node = start()) {
            assertThat(bucket(node).scan().keys()).containsExactly(1);
        }
    }

    @Test
    void a_member_asks_for_its_replacement_and_uses_the_database_if_it_is_not_admitted() throws IOException {
        Path table = Files.write(largest(".sst"), new byte[0]);
        Config config = Config.DEFAULTS.with(HostOptions.MEMORY, new NodeMemory(16 << 20, 1));
        Address address = Address.parse("member.invalid:7701");
        new RejoinNote(new ClusterId(1), config.get(NodeOptions.CLUSTER_NAME), address, List.of())
                .write(table.getParent());

        for (boolean rejoins : List.of(true, false)) {
            SelfReplacement replacement = new SelfReplacement(config, directory);
            replacement.close(replacement.open(() -> Optional.of(address)));

            assertThat(replacement.configure(config).find(NodeOptions.REJOINS).isPresent())
                    .isEqualTo(rejoins);
        }
    }

    private Whorl start() {
        return Whorl.builder()
                .dataDirectory(directory)
                .partitions(1)
                .requestTimeout(Waits.LIMIT)
                .start();
    }

    private Path largest(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("rocks"))) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }

    private static Bucket<Integer, byte[]> bucket(Whorl node) {
        return node.bucket("values", Codec.int32(), Codec.bytes());
    }

    private static byte[] value(int key) {
        byte[] value = new byte[20_000];
        new SplittableRandom(key).nextBytes(value);
        return value;
    }
}
