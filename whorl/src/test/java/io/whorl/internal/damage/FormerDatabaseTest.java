package io.whorl.internal.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.membership.MembershipStore;
import io.whorl.core.membership.NodeIdentity;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.internal.HostOptions;
import io.whorl.internal.NodeMemory;
import io.whorl.storage.damage.DamageMarker;
import io.whorl.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which databases of former members are marked for deletion. */
class FormerDatabaseTest {
    private final Config config = Config.DEFAULTS
            .with(HostOptions.MEMORY, new NodeMemory(16 << 20, 1))
            .with(NodeOptions.EPHEMERAL, true);

    @TempDir
    Path directory;

    @ParameterizedTest(name = "with an entry in {0}")
    @CsvSource({"DOTS, true, true", "RECORDS, false, true", "META, false, true", "HINTS, false, false"})
    void a_database_with_data_is_not_empty_and_one_with_a_hint_is_not_redundant(
            Space space, boolean isEmpty, boolean isRedundant) {
        // In the meta space, this key marks a replica of registers.
        endMembership(new WriteBatch().put(space, ReplicaKeys.promise(new ReplicaId(1, 0)), new byte[1]));
        new SelfReplacement(config, directory).markRedundant();

        SelfReplacement replacement = open(config);

        Path former = replacement.setAside().latest().orElseThrow();
        assertThat(ReplacementMarker.EMPTY.isIn(former)).isEqualTo(isEmpty);
        assertThat(ReplacementMarker.REDUNDANT.isIn(former)).isEqualTo(isRedundant);
        assertThat(replacement.damagedDatabases(replacement.configure(config).get(NodeOptions.REJOINS)))
                .containsExactly(former);
        assertThat(replacement.configure(config).get(NodeOptions.FORMER_MEMBER)).isTrue();
    }

    @Test
    void only_an_ephemeral_node_of_the_same_cluster_sets_the_database_aside() {
        endMembership(new WriteBatch());

        assertThat(open(config.with(NodeOptions.EPHEMERAL, false)).setAside().databases())
                .isEmpty();
        assertThat(open(config.with(NodeOptions.CLUSTER_NAME, "other"))
                        .setAside()
                        .databases())
                .isEmpty();
    }

    @Test
    void an_ephemeral_node_that_is_still_a_member_keeps_its_database() {
        Whorl.builder().dataDirectory(directory).partitions(1).start().close();

        assertThat(open(config).setAside().databases()).isEmpty();
    }

    @Test
    void a_database_whose_hints_cannot_be_read_is_neither_empty_nor_redundant() throws IOException {
        byte[] hint = new byte[50_000];
        new SplittableRandom(1).nextBytes(hint);
        endMembership(new WriteBatch().put(Space.HINTS, new byte[1], hint));
        config.get(HostOptions.MEMORY).storage(directory).close(); // The recovery writes the table files.
        new SelfReplacement(config, directory).markRedundant();
        Path database = new DataDirectory(directory).database();
        try (Stream<Path> files = Files.list(database)) {
            Path table = files.filter(file -> file.toString().endsWith(".sst"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(table);
            bytes[bytes.length / 2] ^= 1;
            Files.write(table, bytes);
            new DamageMarker(database).write(table.getFileName().toString()); // Keeps a repair from beginning.
        }

        Path former = open(config).setAside().latest().orElseThrow();

        assertThat(ReplacementMarker.EMPTY.isIn(former)).isFalse();
        assertThat(ReplacementMarker.REDUNDANT.isIn(former)).isFalse();
    }

    private void endMembership(WriteBatch data) {
        Whorl.builder().dataDirectory(directory).partitions(1).start().close();
        try (StorageEngine engine = config.get(HostOptions.MEMORY).storage(directory)) {
            // With another id, the node is no member in the stored state.
            new MembershipStore(engine).save(new NodeIdentity(new NodeId(1), config.get(NodeOptions.CLUSTER_NAME)));
            engine.apply(data);
        }
    }

    private SelfReplacement open(Config options) {
        SelfReplacement replacement = new SelfReplacement(options, directory);
        replacement
                .open(() -> Optional.of(Address.parse("member.invalid:7701")))
                .close();
        return replacement;
    }
}
