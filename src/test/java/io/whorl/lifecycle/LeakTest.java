package io.whorl.lifecycle;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.testkit.TestCluster;
import io.whorl.testkit.TestClusterBuilder;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Starts and closes many clusters in one JVM and checks for resource leaks. Some libraries keep JVM-wide resources by
 * design, such as Netty's pool and RocksDB's background threads, so the baseline is taken after a few warm-up clusters.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class LeakTest {
    private static final int IN_MEMORY_CLUSTERS = 200;
    private static final int ON_DISK_CLUSTERS = 30;
    private static final long MIB = 1 << 20;

    @Test
    void two_hundred_in_memory_clusters_leak_nothing() throws IOException {
        assertNoLeak(TestCluster.builder(3).partitions(16), IN_MEMORY_CLUSTERS, 20);
    }

    @Test
    void thirty_clusters_on_rocksdb_and_tcp_leak_nothing() throws IOException {
        assertNoLeak(TestCluster.builder(3).partitions(16).onRocksDb().overTcp(), ON_DISK_CLUSTERS, 6);
    }

    private static void assertNoLeak(TestClusterBuilder builder, int clusters, int warmUp) throws IOException {
        // The first call makes the JDK open a socket that it never closes, so that call must precede the baseline.
        ResourceFootprint.measure();
        for (int i = 0; i < warmUp; i++) {
            startUseAndClose(builder);
        }
        ResourceFootprint before = ResourceFootprint.measure();
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < clusters / 2; i++) {
            addresses.addAll(startUseAndClose(builder));
        }
        ResourceFootprint halfWay = ResourceFootprint.measure();
        for (int i = clusters / 2; i < clusters; i++) {
            addresses.addAll(startUseAndClose(builder));
        }
        // The JVM's own threads and Netty's global thread start and stop on their own.
        await().untilAsserted(() -> assertThat(ResourceFootprint.threadNames())
                .allSatisfy((name, count) -> assertThat(count)
                        .as("threads named %s", name)
                        .isLessThanOrEqualTo(before.threads().getOrDefault(name, 0L))));
        await().untilAsserted(() -> assertThat(ResourceFootprint.openFiles())
                .allSatisfy((file, count) -> assertThat(count)
                        .as("descriptors of %s", file)
                        .isLessThanOrEqualTo(before.files().getOrDefault(file, 0L))));
        // On a busy machine, the JVM frees collected direct buffers with a delay.
        await().untilAsserted(() ->
                assertThat(ResourceFootprint.measure().directBytes()).isLessThanOrEqualTo(before.directBytes() + MIB));
        ResourceFootprint after = ResourceFootprint.measure();
        // Other processes create and delete temporary files too, but only a leaked file stays.
        Set<String> created = new TreeSet<>(after.temporaryFiles());
        created.removeAll(before.temporaryFiles());
        await().untilAsserted(() -> assertThat(created).noneMatch(file -> Files.exists(Path.of(file))));
        assertThat(after.nettyDirectBytes()).isLessThanOrEqualTo(halfWay.nettyDirectBytes() + 8 * MIB);
        assertThat(after.residentBytes() - halfWay.residentBytes())
                .as(
                        "growth of resident memory in the second half; it was %d MiB before the first",
                        before.residentBytes() / MIB)
                .isLessThan(48 * MIB);
        for (String address : addresses) {
            // Another process may have been given the port in the meantime, but only a leaked port stays bound.
            await().pollDelay(Duration.ZERO)
                    .ignoreException(BindException.class)
                    .untilAsserted(() -> assertFree(address));
        }
    }

    /** Starts, uses and closes one cluster, and returns the addresses of its nodes. */
    private static List<String> startUseAndClose(TestClusterBuilder builder) {
        List<String> addresses = new ArrayList<>();
        try (TestCluster cluster = builder.start()) {
            for (int i = 0; i < cluster.size(); i++) {
                addresses.add(cluster.node(i).address());
            }
            Bucket<String, String> carts = cluster.node(0).bucket("carts", Codec.utf8(), Codec.utf8());
            carts.put("alice", "book");
            assertThat(carts.async().get("alice").join()).contains("book");
        }
        return addresses;
    }

    private static void assertFree(String address) throws IOException {
        if (address.startsWith("127.0.0.1:")) {
            int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
            try (ServerSocket socket = new ServerSocket()) {
                socket.setReuseAddress(true);
                socket.bind(new InetSocketAddress("127.0.0.1", port));
                assertThat(socket.getLocalPort()).isEqualTo(port);
            }
        }
    }
}
