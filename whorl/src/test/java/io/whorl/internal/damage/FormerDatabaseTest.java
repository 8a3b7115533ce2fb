package io.whorl.internal.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.membership.MembershipStore;
import io.whorl.core.membership.NodeIdentity;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.WriteBatch;
import io.whorl.internal.HostOptions;
import io.whorl.internal.NodeMemory;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which databases of former members are marked for deletion. */
class FormerDatabaseTest {
    private final Config config = Config.DEFAULTS
            .with(HostOptions.MEMORY, new NodeMemory(16 << 20, 1))
            .with(NodeOptions.EPHEMERAL, true);

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_database_with_a_hint_is_neither_empty_nor_redundant(boolean hasHint) {
        Whorl.builder().dataDirectory(directory).partitions(1).start().close();
        try (StorageEngine engine = config.get(HostOptions.MEMORY).storage(directory)) {
            // With another id, the node is no member in the stored state.
            new MembershipStore(engine).save(new NodeIdentity(new NodeId(1), config.get(NodeOptions.CLUSTER_NAME)));
            if (hasHint) {
                engine.apply(new WriteBatch().put(Space.HINTS, new byte[32], new byte[1]));
            }
        }
        SelfReplacement replacement = new SelfReplacement(config, directory);
        replacement.markRedundant();

        replacement
                .open(() -> Optional.of(Address.parse("member.invalid:7701")))
                .close();

        Path former = replacement.setAside().latest().orElseThrow();
        assertThat(ReplacementMarker.EMPTY.isIn(former)).isEqualTo(!hasHint);
        assertThat(ReplacementMarker.REDUNDANT.isIn(former)).isEqualTo(!hasHint);
    }
}
