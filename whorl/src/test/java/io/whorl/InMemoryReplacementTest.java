package io.whorl;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.core.ring.state.RebalanceProgress;
import io.whorl.internal.node.EmbeddedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes without a data directory are replaced by a deployment that waits only for {@code start()}. */
@Tag("slow")
class InMemoryReplacementTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final List<Whorl> nodes = new ArrayList<>();

    private Whorl startNode() {
        WhorlBuilder builder =
                Whorl.builder().listen("127.0.0.1", 0).partitions(16).startTimeout(LIMIT);
        Whorl node = (nodes.isEmpty()
                        ? builder
                        : builder.contactPoints(nodes.get(0).status().address()))
                .start();
        nodes.add(node);
        return node;
    }

    @AfterEach
    void closeNodes() {
        nodes.forEach(Whorl::close);
    }

    @Test
    void a_successor_is_ready_only_when_the_slots_of_all_closed_members_are_rebuilt() {
        for (int i = 0; i < 6; i++) {
            startNode();
        }
        Bucket<Integer, byte[]> files =
                nodes.get(0).bucket("files", Codec.int32(), Codec.bytes()).timeout(LIMIT);
        for (int key = 0; key < 200; key++) {
            files.put(key, new byte[1_000]);
        }
        nodes.forEach(node -> node.awaitNextMayStop(LIMIT));
        nodes.get(4).close();
        nodes.get(5).close();

        EmbeddedNode successor = (EmbeddedNode) startNode();

        assertThat(RebalanceProgress.slotsToRebuild(successor.protocol().state().orElseThrow(), any -> true))
                .isZero();
    }
}
