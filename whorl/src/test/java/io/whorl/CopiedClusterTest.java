package io.whorl;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.StartFailedException;
import io.whorl.support.ReservedPorts;
import io.whorl.support.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests starting nodes on copies of a cluster's data directories. */
@Tag("slow")
class CopiedClusterTest {

    @TempDir
    private Path directory;

    private final List<Whorl> opened = new ArrayList<>();
    private final List<ReservedPorts> reserved = new ArrayList<>();
    private List<Whorl> originals;
    private String[] addresses;

    @BeforeEach
    void copy_a_cluster_while_it_is_down() throws IOException {
        addresses = reserveAddresses();
        originals = start("shop", "original", addresses, 3, false);
        bucket(originals.get(0)).put("alice", "book");
        originals.forEach(Whorl::close);
        copy(directory.resolve("original"), directory.resolve("copy"));
        originals = start("shop", "original", addresses, 3, false);
    }

    @AfterEach
    void close() {
        opened.forEach(node -> node.close(Duration.ZERO));
        reserved.forEach(ReservedPorts::close);
    }

    @Test
    void copies_form_a_separate_cluster_with_all_data_across_restarts() throws IOException {
        String[] others = reserveAddresses();
        for (int start = 0; start < 2; start++) {
            List<Whorl> copies = start("rehearsal", "copy", others, 3, true);
            assertThat(bucket(copies.get(1)).get("alice")).contains(start == 0 ? "book" : "pen");
            bucket(copies.get(2)).put("alice", "pen");
            await().untilAsserted(
                            () -> assertThat(addressesKnownTo(copies.get(0))).containsExactlyInAnyOrder(others));
            copies.forEach(Whorl::close);
        }
        assertOriginalsUntouched();
    }

    @Test
    void the_copy_of_one_directory_serves_alone_after_a_recovery() throws IOException {
        String[] others = reserveAddresses();
        Whorl copy = start("rehearsal", "copy", others, 1, true).get(0);
        copy.recoverFrom(Set.of(copy.nodeId()));
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(bucket(copy).get("alice")).contains("book"));
        bucket(copy).put("alice", "pen");
        assertThat(addressesKnownTo(copy)).doesNotContain(addresses);
        assertOriginalsUntouched();
    }

    @Test
    void a_copy_started_like_its_original_is_rejected_with_a_remedy() throws IOException {
        String[] others = reserveAddresses();
        others[1] = addresses[1];
        others[2] = addresses[2];
        assertThatThrownBy(() -> node("shop", "copy", others, 0).start())
                .isInstanceOf(StartFailedException.class)
                .hasMessageContaining("the identity of node " + originals.get(0).nodeId() + " is in use elsewhere")
                .hasMessageContaining("copyOf");
        assertOriginalsUntouched();
    }

    @Test
    void a_copy_of_a_different_cluster_than_declared_is_rejected() throws IOException {
        String[] others = reserveAddresses();
        assertThatThrownBy(() ->
                        node("rehearsal", "copy", others, 0).copyOf("stock").start())
                .isInstanceOf(StartFailedException.class)
                .hasMessageContaining("'shop'")
                .hasMessageContaining("'stock'");
        assertThatThrownBy(() -> node("shop", "copy", others, 0).copyOf("shop").start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("copyOf");
    }

    @Test
    void a_node_whose_directory_was_rolled_back_is_rejected_with_a_remedy() {
        String id = originals.get(0).nodeId();
        originals.get(0).close();
        // On its restart the node reports to the others that it has stored more than the copy.
        node("shop", "original", addresses, 0).start().close();
        assertThatThrownBy(() -> node("shop", "copy", addresses, 0).start())
                .isInstanceOf(StartFailedException.class)
                .hasMessageContaining("the data directory of node " + id + " at " + addresses[0] + " is older than")
                .hasMessageContaining("keep this one")
                .hasMessageContaining("an empty directory and replaces(\"" + id + "\")");
        assertThat(bucket(originals.get(1)).get("alice")).contains("book");
    }

    @Test
    void copies_of_all_directories_can_be_used_again_together() {
        bucket(originals.get(0)).put("alice", "lamp");
        originals.forEach(Whorl::close);
        originals = start("shop", "copy", addresses, 3, false);
        assertOriginalsUntouched();
    }

    private void assertOriginalsUntouched() {
        for (Whorl original : originals) {
            assertThat(original.stopped().toCompletableFuture()).isNotDone();
            assertThat(addressesKnownTo(original)).containsExactlyInAnyOrder(addresses);
            assertThat(bucket(original).get("alice")).contains("book");
        }
    }

    private static List<String> addressesKnownTo(Whorl node) {
        return node.members().stream().map(ClusterMember::address).toList();
    }

    private List<Whorl> start(String cluster, String data, String[] nodeAddresses, int count, boolean copied) {
        List<Whorl> nodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            WhorlBuilder builder = node(cluster, data, nodeAddresses, i);
            nodes.add((copied ? builder.copyOf("shop") : builder).startAsync());
        }
        opened.addAll(nodes);
        nodes.forEach(node -> assertThat(node.ready().toCompletableFuture()).succeedsWithin(Waits.LIMIT));
        return nodes;
    }

    private WhorlBuilder node(String cluster, String data, String[] nodeAddresses, int index) {
        return Whorl.builder()
                .clusterName(cluster)
                .listen(
                        "127.0.0.1",
                        Integer.parseInt(nodeAddresses[index].substring(nodeAddresses[index].indexOf(':') + 1)))
                .contactPoints(nodeAddresses)
                .partitions(8)
                .requestTimeout(Duration.ofSeconds(30))
                .dataDirectory(directory.resolve(data).resolve("n" + index));
    }

    private static Bucket<String, String> bucket(Whorl node) {
        return node.bucket("carts", Codec.utf8(), Codec.utf8());
    }

    private String[] reserveAddresses() {
        ReservedPorts ports = new ReservedPorts(3);
        reserved.add(ports);
        return new String[] {ports.address(0), ports.address(1), ports.address(2)};
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> entries = Files.walk(from)) {
            for (Path entry : entries.toList()) {
                Files.copy(entry, to.resolve(from.relativize(entry).toString()));
            }
        }
    }
}
