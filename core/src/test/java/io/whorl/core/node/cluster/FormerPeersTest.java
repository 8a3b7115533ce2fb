package io.whorl.core.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Searches the memory of a node for the ids of things that have ceased to exist, so that a new map cannot leak unnoticed. */
class FormerPeersTest {
    private final TestWorld world = new TestWorld(60);

    @Test
    void no_map_or_set_keeps_a_former_member_its_incarnations_or_a_dropped_bucket() throws IllegalAccessException {
        List<WorldNode> nodes = world.cluster(3);
        WorldNode stays = nodes.get(0);
        WorldNode leaves = world.node(3).contacts(stays);
        leaves.start();
        world.run(60_000);
        BucketDefinition bucket = stays.bucket("b", BucketOptions.defaults());
        Set<Object> gone = new HashSet<>(List.of(leaves.id()));
        for (int start = 0; start < 2; start++) {
            world.run(10_000);
            gone.add(leaves.node.incarnation());
            write(leaves, bucket);
            write(stays, bucket);
            leaves.kill();
            write(stays, bucket);
            leaves.start();
        }
        leaves.kill();
        world.run(60_000);
        stays.change(new ClusterChange.Remove(leaves.id()));
        world.until(() -> stays.node.state().orElseThrow().members().size() == 3);
        stays.change(new ClusterChange.DropBucket(bucket.number()));
        IntStream.range(0, 8).forEach(partition -> gone.add(new ReplicaId(bucket.number(), partition)));

        world.run(660_000);

        for (WorldNode node : nodes) {
            assertThat(fieldsWithKeys(node.node, gone)).isEmpty();
        }
    }

    @Test
    void a_member_is_not_forgotten_however_long_it_is_down() {
        WorldNode down = world.node(1);
        down.options = config -> config.with(NodeOptions.EPHEMERAL, true);
        List<WorldNode> nodes = world.cluster(3);
        nodes.subList(1, 3).forEach(WorldNode::kill);

        world.run(660_000);

        assertThat(nodes.get(0).node.monitor().isEphemeral(down.id())).isTrue();
    }

    private static void write(WorldNode node, BucketDefinition bucket) {
        for (int key = 0; key < 30; key++) {
            assertThat(node.put(bucket, "k" + key, "v").failure).isNull();
        }
    }

    private record ReachedObject(Object value, String field) {}

    private static Set<String> fieldsWithKeys(Object root, Set<Object> keys) throws IllegalAccessException {
        Set<String> found = new TreeSet<>();
        Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<ReachedObject> pending = new ArrayDeque<>(List.of(new ReachedObject(root, "")));
        while (!pending.isEmpty()) {
            ReachedObject next = pending.remove();
            if (next.value == null || !visited.add(next.value)) {
                continue;
            }
            if (next.value instanceof Set<?> set && set.stream().anyMatch(keys::contains)) {
                found.add(next.field);
            }
            if (next.value instanceof Map<?, ?> map) {
                pending.add(new ReachedObject(List.of(map.keySet(), map.values()), next.field));
            } else if (next.value instanceof Collection<?> elements) {
                elements.forEach(element -> pending.add(new ReachedObject(element, next.field)));
            } else if (next.value.getClass().getName().matches("io\\.whorl\\.core\\.(?!testing).*")) {
                for (Field field : next.value.getClass().getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                        pending.add(new ReachedObject(
                                field.get(next.value),
                                field.getDeclaringClass().getSimpleName() + "." + field.getName()));
                    }
                }
            }
        }
        return found;
    }
}
