package io.whorl.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Conflicts;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a full node frees the values which were removed without it, although it cannot store what else it has missed. */
class MissedDeletesTest {
    private final TestWorld world = new TestWorld(4);
    private WorldNode writer;
    private WorldNode full;
    private BucketDefinition bucket;

    @ParameterizedTest
    @ValueSource(ints = {10, 700})
    void only_deleted_values_are_removed_and_the_rest_follows_when_there_is_space(int keys) {
        start(BucketOptions.defaults());
        IntStream.range(0, keys).forEach(key -> writer.put(bucket, "k" + key, "old"));
        world.run(5_000);
        full.kill();
        IntStream.range(0, keys / 2).forEach(key -> writer.put(bucket, "a" + key, "new"));
        writer.put(bucket, "k0", "new");
        IntStream.range(2, keys).forEach(key -> writer.delete(bucket, "k" + key));
        full.storage.onlyReserveLeft = true;
        full.start();
        world.run(30_000);

        assertThat(keysWithValues(full)).containsExactly("k0", "k1");

        full.storage.onlyReserveLeft = false;
        world.run(30_000);
        assertThat(full.replicas().get(0).records()).hasSize(keys / 2 + 2);
        assertThat(full.values(bucket, "k0", 1)).containsExactly("new");
    }

    @Test
    void a_value_that_the_peers_have_not_seen_stays() {
        start(BucketOptions.defaults());
        writer.put(bucket, "deleted", "v");
        world.run(5_000);
        world.loses = message -> message.to() != full && message.is(TransferMessage.PullResponse.class);
        world.isolate(full);
        full.write(bucket, "own", Mutation.put(new byte[1], 0), 1);
        writer.put(bucket, "missed", "v");
        writer.delete(bucket, "deleted");
        world.run(10_000);
        full.storage.onlyReserveLeft = true;
        world.heal();
        world.run(30_000);

        assertThat(keysWithValues(writer)).containsExactly("missed");
        assertThat(keysWithValues(full)).containsExactly("own");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void records_that_expire_as_a_whole_are_removed_from_a_replica_that_lacks_writes(boolean counters) {
        start((counters
                        ? BucketOptions.builder().counters()
                        : BucketOptions.builder().conflicts(Conflicts.LAST_WRITE_WINS))
                .build());
        LongFunction<Mutation> write =
                expiry -> counters ? Mutation.addition(1, expiry) : Mutation.put(new byte[1], expiry);
        writer.write(bucket, "expiring", write.apply(writer.node.clock().lower() + 30_000), 3);
        world.run(5_000);
        full.storage.onlyReserveLeft = true;
        writer.write(bucket, "missed", write.apply(0), 2);
        world.run(15_000);
        assertThat(keysWithValues(full)).containsExactly("expiring");

        world.run(200_000);

        assertThat(keysWithValues(full)).isEmpty();
    }

    private void start(BucketOptions options) {
        IntStream.range(0, 3)
                .forEach(node -> world.node(node).options = config -> config.with(NodeOptions.PARTITIONS, 1));
        List<WorldNode> nodes = world.cluster(3);
        writer = nodes.get(0);
        full = nodes.get(2);
        bucket = writer.bucket("b", options);
    }

    private static List<String> keysWithValues(WorldNode node) {
        return node.replicas().stream()
                .flatMap(replica -> replica.records().stream())
                .filter(entry -> !entry.record().siblings().isEmpty())
                .map(entry -> new String(entry.key(), StandardCharsets.UTF_8))
                .toList();
    }
}
