package io.whorl.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.Held;
import io.whorl.api.Registers;
import io.whorl.core.node.shard.ReplicaSnapshot;
import io.whorl.internal.node.EmbeddedNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Writes values, registers and a counter, one call at a time, and knows what the cluster must contain. */
final class CheckedLoad {
    private static final int KEYS = 40;
    private static final int REGISTERS = 6;
    private static final int VALUE_BYTES = 12_000;

    private final DiskCluster cluster;
    private final SplittableRandom random;
    private final Map<Integer, byte[]> values = new TreeMap<>();
    private final Map<Integer, Held<Integer>> registers = new TreeMap<>();
    private long attemptedAdds;
    private long acknowledgedAdds;

    CheckedLoad(DiskCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Makes this many changes through one node. Each is repeated until it is acknowledged. */
    void run(int node, int changes) {
        for (int i = 0; i < changes; i++) {
            int key = random.nextInt(KEYS);
            switch (random.nextInt(8)) {
                case 0 -> setRegister(node, key % REGISTERS, random.nextInt());
                case 1 -> add(node);
                case 2, 3 -> delete(node, key);
                default -> put(node, key);
            }
        }
    }

    private void put(int node, int key) {
        byte[] value = new byte[1 + random.nextInt(VALUE_BYTES)];
        random.nextBytes(value);
        cluster.eventually(
                "a put",
                () -> bucket(node).put(key, value, bucket(node).fetch(key).context()));
        values.put(key, value);
    }

    private void delete(int node, int key) {
        cluster.eventually("a delete", () -> bucket(node).delete(key));
        values.remove(key);
    }

    private void add(int node) {
        cluster.eventually("an add", () -> {
            attemptedAdds++;
            counters(node).add(0, 1);
        });
        acknowledgedAdds++;
    }

    private void setRegister(int node, int key, int value) {
        Held<Integer> held = cluster.call(() -> registers(node).update(key, current -> value));
        Held<Integer> previous = registers.put(key, held);
        assertThat(held.version()).isGreaterThan(previous == null ? 0 : previous.version());
    }

    /** Reads everything through one node. A read may fail for a while, but its first result must be right. */
    void verify(int node) {
        for (int i = 0; i < KEYS; i++) {
            int key = i;
            assertThat(cluster.call(() -> bucket(node).get(key)).map(Arrays::hashCode))
                    .as("key %d", key)
                    .isEqualTo(Optional.ofNullable(values.get(key)).map(Arrays::hashCode));
        }
        registers.forEach((key, held) -> assertThat(
                        cluster.call(() -> registers(node).get(key)).map(Held::value))
                .as("register %d", key)
                .contains(held.value()));
        assertThat(cluster.call(() -> counters(node).get(0))).isBetween(acknowledgedAdds, attemptedAdds);
    }

    /** Asserts that the nodes store exactly three copies of each current value. Causes no read repair. */
    void assertFullyReplicated() {
        List<Integer> stored = new ArrayList<>();
        for (EmbeddedNode node : cluster.nodes()) {
            long bucket = node.protocol()
                    .state()
                    .orElseThrow()
                    .bucket("values")
                    .orElseThrow()
                    .number();
            CompletableFuture<List<ReplicaSnapshot>> replicas = new CompletableFuture<>();
            node.stopped().thenRun(() -> replicas.complete(List.of()));
            node.protocol().monitor().inspect(replicas::complete);
            replicas.join().stream()
                    .filter(replica -> replica.replica().bucket() == bucket)
                    .flatMap(replica -> replica.records().stream())
                    .flatMap(entry -> entry.record().siblings().stream()
                            .map(sibling -> Arrays.hashCode(sibling.value()))
                            .distinct())
                    .forEach(stored::add);
        }
        assertThat(stored)
                .containsExactlyInAnyOrderElementsOf(values.values().stream()
                        .flatMap(value -> Collections.nCopies(3, Arrays.hashCode(value)).stream())
                        .toList());
    }

    private Bucket<Integer, byte[]> bucket(int node) {
        return cluster.node(node).bucket("values", Codec.int32(), Codec.bytes()).strict();
    }

    private Registers<Integer, Integer> registers(int node) {
        return cluster.node(node).registers("registers", Codec.int32(), Codec.int32());
    }

    private Counters<Integer> counters(int node) {
        return cluster.node(node).counters("counters", Codec.int32()).strict();
    }
}
