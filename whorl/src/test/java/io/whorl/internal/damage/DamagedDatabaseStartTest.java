package io.whorl.internal.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.internal.HostOptions;
import io.whorl.internal.NodeMemory;
import io.whorl.storage.damage.DamageMarker;
import io.whorl.storage.damage.SetAsideDatabases;
import io.whorl.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests with which database a member starts, if its own has a table file that is beyond repair. */
class DamagedDatabaseStartTest {
    private static final Address ADDRESS = Address.parse("member.invalid:7701");
    private static final byte[] STATE_KEY = "cluster".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ORIGINAL = ChecksumEnvelope.seal((byte) 1, new byte[] {1});
    private static final byte[] ADMITTED = ChecksumEnvelope.seal((byte) 1, new byte[] {2});

    private final Config config = Config.DEFAULTS.with(HostOptions.MEMORY, new NodeMemory(16 << 20, 1));

    @TempDir
    Path directory;

    private Path database;
    private Path table;

    @BeforeEach
    void damage_a_database() throws IOException {
        database = new DataDirectory(directory).database();
        byte[] value = new byte[50_000];
        new SplittableRandom(1).nextBytes(value);
        try (StorageEngine engine = openEngine()) {
            engine.apply(stateOf(ORIGINAL).put(Space.RECORDS, new byte[] {127}, value));
        }
        openEngine().close(); // The recovery writes the table files.
        try (Stream<Path> files = Files.list(database)) {
            table = files.filter(file -> file.toString().endsWith(".sst"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
        toggleDamage();
        new DamageMarker(database).write(table.getFileName().toString());
        new RejoinNote(new ClusterId(1), config.get(NodeOptions.CLUSTER_NAME), ADDRESS, List.of()).write(database);
    }

    @Test
    void the_database_is_used_before_an_attempt_to_replace_it_and_after_a_failed_one() {
        assertThat(startAndReadState(config, ADDRESS)).isEqualTo(ORIGINAL);
        assertThat(startAndReadState(config, ADDRESS)).isNull();
        assertThat(setAside().databases()).isEmpty();
        assertThat(startAndReadState(config, ADDRESS)).isEqualTo(ORIGINAL);
    }

    @Test
    void the_database_of_an_admitted_replacement_stays_in_use() {
        SelfReplacement replacement = new SelfReplacement(config, directory);
        replacement.endHandOver();
        StorageEngine engine = replacement.open(() -> Optional.of(ADDRESS));
        engine.apply(stateOf(ADMITTED));
        replacement.close(engine);

        assertThat(replacement.configure(config).get(NodeOptions.FORMER_MEMBER))
                .as("a former member is admitted without a check of the other replicas")
                .isFalse();
        assertThat(startAndReadState(config, ADDRESS)).isEqualTo(ADMITTED);
        assertThat(setAside().databases()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_database_returns_after_a_crash_during_an_attempt(boolean hasCreatedDatabase) throws IOException {
        setAside().setAside();
        if (hasCreatedDatabase) {
            openEngine().close();
        }

        assertThat(startAndReadState(config, ADDRESS)).isEqualTo(ORIGINAL);
    }

    @Test
    void a_copy_with_another_address_or_cluster_name_is_not_replaced() {
        ReplacementMarker.HANDING_OVER.write(database);

        assertThat(startAndReadState(config, Address.parse("copy.invalid:7701")))
                .isEqualTo(ORIGINAL);
        assertThat(startAndReadState(config.with(NodeOptions.CLUSTER_NAME, "copy"), ADDRESS))
                .isEqualTo(ORIGINAL);
    }

    @Test
    void an_intact_file_ends_the_replacement_so_that_later_damage_gets_its_own_handover() throws IOException {
        ReplacementMarker.HANDING_OVER.write(database);
        toggleDamage();

        assertThat(startAndReadState(config, ADDRESS)).isEqualTo(ORIGINAL);
        assertThat(ReplacementMarker.HANDING_OVER.isIn(database)).isFalse();
    }

    @Test
    void no_replacement_is_attempted_if_the_database_does_not_open_for_another_reason_than_damage() throws IOException {
        Files.writeString(new DataDirectory(directory).format(), "whorl-storage-format 999");

        assertThatThrownBy(() -> startAndReadState(config, ADDRESS)).hasMessageContaining("999");

        assertThat(ReplacementMarker.NOT_ADMITTED.isIn(database)).isFalse();
        assertThat(table).exists();
    }

    @Test
    void a_database_whose_cluster_state_is_unreadable_is_not_discarded_for_an_older_one() throws IOException {
        setAside().setAside();
        byte[] unreadable = ADMITTED.clone();
        unreadable[unreadable.length - 1] ^= 1;
        try (StorageEngine engine = openEngine()) {
            engine.apply(stateOf(unreadable));
        }

        assertThat(startAndReadState(config, ADDRESS)).isEqualTo(unreadable);
    }

    private byte[] startAndReadState(Config options, Address address) {
        SelfReplacement replacement = new SelfReplacement(options, directory);
        StorageEngine engine = replacement.open(() -> Optional.of(address));
        try {
            return engine.get(Space.META, STATE_KEY);
        } finally {
            replacement.close(engine);
        }
    }

    /** Any stored cluster state shows that a database belongs to a member. */
    private static WriteBatch stateOf(byte[] member) {
        return new WriteBatch().put(Space.META, STATE_KEY, member);
    }

    private void toggleDamage() throws IOException {
        byte[] bytes = Files.readAllBytes(table);
        bytes[bytes.length / 2] ^= 1;
        Files.write(table, bytes);
    }

    private StorageEngine openEngine() {
        return config.get(HostOptions.MEMORY).storage(directory);
    }

    private SetAsideDatabases setAside() {
        return new SetAsideDatabases(new DataDirectory(directory));
    }
}
