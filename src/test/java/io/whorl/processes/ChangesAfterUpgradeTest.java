package io.whorl.processes;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.ChangeRefusedException;
import io.whorl.api.Codec;
import io.whorl.api.KeyEvent;
import io.whorl.api.Subscription;
import io.whorl.api.View;
import io.whorl.api.WhorlException;
import io.whorl.support.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses change streams, views and near caches during and after an upgrade from the last release without them. Node 0 is
 * upgraded into this JVM, so that the calls are made both on a node and through a client.
 */
@Tag("slow")
class ChangesAfterUpgradeTest {
    private static final int KEYS = 50;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Map<String, String> expected = new HashMap<>();

    @TempDir
    Path directory;

    @Test
    void changes_are_rejected_until_the_last_member_is_upgraded_and_then_include_the_old_data() throws Exception {
        String released = ReleasedVersion.SECOND.classPath();
        try (ProcessCluster cluster = new ProcessCluster(3, directory)) {
            cluster.connectDirectly();
            for (int node = 0; node < cluster.size(); node++) {
                cluster.setClassPath(node, released);
            }
            cluster.startUntilServing(0, 1, 2);
            try (WhorlClient client = builder(cluster).connect()) {
                write(client, "released");
            }
            upgrade(cluster, 1);
            cluster.close(0);
            try (Whorl node = startFirstNode(cluster);
                    WhorlClient client = builder(cluster).connect()) {
                String releasedMember = cluster.contactPoints().split(",")[2];
                assertRejected(node, releasedMember);
                assertRejected(client, releasedMember);
                write(client, "mixed");

                upgrade(cluster, 2);

                assertFollows(node, "first");
                // The first use has switched the dot journal on, which this node then has to recover from.
                cluster.kill(1);
                cluster.startUntilServing(1);
                assertFollows(client, "second");
            }
        }
    }

    private static WhorlBuilder builder(ProcessCluster cluster) {
        return Whorl.builder()
                .clusterName("processes")
                .contactPoints(cluster.contactPoints().split(","))
                .requestTimeout(Duration.ofSeconds(30))
                .startTimeout(Waits.LIMIT);
    }

    private Whorl startFirstNode(ProcessCluster cluster) {
        String[] address = cluster.contactPoints().split("[:,]");
        return builder(cluster)
                .listen(address[0], Integer.parseInt(address[1]))
                .dataDirectory(directory.resolve("node-0"))
                .start();
    }

    private static void upgrade(ProcessCluster cluster, int node) throws Exception {
        cluster.close(node);
        cluster.setClassPath(node, ClassDataArchive.INSTANCE.classPath());
        cluster.startUntilServing(node);
        cluster.awaitNextMayStop(node);
    }

    private static Bucket<String, String> flags(BucketOperations cluster) {
        return onceAvailable(
                () -> cluster.bucket("flags", Codec.utf8(), Codec.utf8()).strict());
    }

    /** Adds keys with this prefix, and deletes the first of them again. */
    private void write(BucketOperations cluster, String prefix) {
        Bucket<String, String> flags = flags(cluster);
        for (int i = 0; i < KEYS; i++) {
            String key = prefix + i;
            onceAvailable(() -> flags.put(key, prefix));
            expected.put(key, prefix);
        }
        onceAvailable(() -> flags.delete(prefix + 0));
        expected.remove(prefix + 0);
    }

    /** The wording depends on whether a client's call reaches the released member or an upgraded one. */
    private static void assertRejected(BucketOperations cluster, String releasedMember) {
        Bucket<String, String> flags = flags(cluster);
        List<Runnable> calls =
                List.of(() -> flags.changes().subscribe(event -> {}), flags::view, () -> flags.cached(KEYS, TIMEOUT));
        for (Runnable call : calls) {
            // A member that has just restarted may not be connected yet, which is reported differently.
            eventually()
                    .untilAsserted(() -> assertThatExceptionOfType(ChangeRefusedException.class)
                            .isThrownBy(call::run)
                            .withMessageContainingAll("upgrade", releasedMember));
        }
    }

    private void assertFollows(BucketOperations cluster, String prefix) {
        Bucket<String, String> flags = flags(cluster);
        Set<String> changed = ConcurrentHashMap.newKeySet();
        Subscription subscription = onceAvailable(() -> flags.changes().subscribe(event -> {
            if (event instanceof KeyEvent.Changed<String, String> change) {
                changed.add(change.key());
            }
        }));
        try (subscription;
                View<String, String> view = onceAvailable(flags::view)) {
            assertThat(new HashMap<>(view.asMap())).isEqualTo(expected);
            // A strict handle would bypass the cache. Entries outlast the test, so only the stream can evict one.
            Bucket<String, String> cached = onceAvailable(
                    () -> cluster.bucket("flags", Codec.utf8(), Codec.utf8()).cached(KEYS, Duration.ofHours(1)));
            assertThat(onceAvailable(() -> cached.get("released1"))).contains(expected.get("released1"));

            write(cluster, prefix);
            onceAvailable(() -> flags.put("released1", prefix));
            expected.put("released1", prefix);

            view.awaitCurrent(Waits.LIMIT);
            assertThat(new HashMap<>(view.asMap())).isEqualTo(expected);
            eventually().untilAsserted(() -> assertThat(changed).contains("released1", prefix + 1));
            eventually().untilAsserted(() -> assertThat(cached.get("released1")).contains(prefix));
        }
    }

    /** Repeats a call that fails because the members are still connecting after a restart. */
    private static <T> T onceAvailable(Supplier<T> call) {
        AtomicReference<T> result = new AtomicReference<>();
        eventually().untilAsserted(() -> result.set(call.get()));
        return result.get();
    }

    private static ConditionFactory eventually() {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptionsInstanceOf(WhorlException.class);
    }
}
