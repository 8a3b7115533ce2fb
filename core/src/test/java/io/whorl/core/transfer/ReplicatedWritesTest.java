package io.whorl.core.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.TestPreferenceList;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicatedWritesTest {
    private final TestWorld world = new TestWorld(3);
    private List<WorldNode> nodes;
    private BucketDefinition bucket;

    private record StoredEntry(Space space, byte[] key, byte[] value) {}

    @BeforeEach
    void start() {
        for (int i = 0; i < 4; i++) {
            world.node(i).options = config -> config.with(NodeOptions.RETIREMENT_THRESHOLD, 1);
        }
        nodes = world.cluster(4);
        bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(3_000);
    }

    @Test
    void a_write_counts_once_every_replica_has_it() {
        List<WorldNode> replicas = TestPreferenceList.replicaNodes(nodes, bucket, "k");
        replicas.get(2).kill();
        world.run(10);
        replicas.get(0).put(bucket, "k", "v");
        world.run(3_000);
        List<StoredEntry> entries = entries();
        assertThat(needed(entries, replicas.get(0), 0)).contains(Space.RECORDS, Space.DOTS, Space.HINTS);

        world.loses = sent -> sent.envelope().message().namedDots().stored();
        replicas.get(2).start();
        world.run(3_000);
        assertThat(needed(entries, replicas.get(0), 0)).contains(Space.RECORDS, Space.DOTS, Space.HINTS);

        world.loses = sent -> false;
        world.run(30_000);
        assertThat(nodes)
                .allSatisfy(node -> assertThat(needed(entries, node, 0)).isEmpty());
    }

    @Test
    void a_retirement_proves_nothing_about_a_database_that_took_no_part_in_it() {
        WorldNode writer = TestPreferenceList.replicaNodes(nodes, bucket, "k").get(0);
        writer.put(bucket, "k", "v");
        world.run(60_000);
        List<StoredEntry> entries = entries();
        writer.kill();
        writer.start();
        world.run(200_000);
        long retirement =
                writer.node.state().orElseThrow().retirement().retired().latestNumber();

        assertThat(needed(entries, writer, retirement)).isEmpty();
        assertThat(needed(entries, writer, 0)).contains(Space.RECORDS, Space.META);
    }

    private List<StoredEntry> entries() {
        List<StoredEntry> entries = new ArrayList<>();
        for (WorldNode node : nodes) {
            for (Space space : Space.values()) {
                node.storage
                        .entries(space)
                        .forEach((key, value) -> entries.add(new StoredEntry(space, key.bytes(), value)));
            }
        }
        return entries;
    }

    private List<Space> needed(List<StoredEntry> entries, WorldNode requester, long lastRetirement) {
        Map<ReplicaId, DotSet> dots = new TreeMap<>();
        requester.node.monitor().findReplicatedDots(dots::putAll);
        world.run(6_000);
        ReplicatedWrites writes = new ReplicatedWrites(
                requester.node.state().orElseThrow(), dots, lastRetirement, false, entry -> DotSet.empty());
        return entries.stream()
                .filter(entry -> !writes.include(entry.space, entry.key, entry.value))
                .map(StoredEntry::space)
                .toList();
    }
}
