package io.whorl.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.backup.Mirror;
import io.whorl.backup.MirrorStatus.MirrorState;
import io.whorl.backup.RunningMirror;
import io.whorl.support.ReservedPorts;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new cluster starts at the address of one side of a running mirror. */
@Timeout(600)
@Tag("slow")
class RebuiltClusterMirrorTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    private static Whorl node(int port) {
        return Whorl.builder()
                .listen("127.0.0.1", port)
                .partitions(4)
                .requestTimeout(LONG)
                .start();
    }

    private static Bucket<String, String> carts(BucketOperations cluster) {
        return cluster.bucket("carts", Codec.utf8(), Codec.utf8());
    }

    @ParameterizedTest
    @ValueSource(strings = {"source", "spare"})
    void the_mirror_is_blocked_with_advice_and_changes_neither_cluster(String rebuilt) {
        ReservedPorts ports = new ReservedPorts(1);
        int port = ports.port(0);
        boolean isSource = rebuilt.equals("source");
        Whorl lost = node(port);
        try (ports;
                lost;
                Whorl survivor = node(0);
                WhorlClient client = Whorl.builder()
                        .contactPoints(lost.address())
                        .startTimeout(LONG)
                        .connect()) {
            carts(isSource ? lost : survivor).put("alice", "book");
            try (RunningMirror mirror = isSource
                    ? Mirror.of(client).to(survivor)
                    : Mirror.of(survivor).to(client)) {
                await().atMost(LONG).ignoreExceptions().untilAsserted(() -> mirror.awaitCurrent(LONG));

                lost.close();
                try (Whorl fresh = node(port)) {
                    carts(fresh).put("bob", "pen");

                    String problem = await().atMost(LONG)
                            .until(() -> mirror.status().get("carts"), status -> status.state() == MirrorState.BLOCKED)
                            .problem()
                            .orElseThrow();
                    assertThat(problem)
                            .startsWith("in the " + rebuilt)
                            .contains("If the " + rebuilt + " was rebuilt")
                            .doesNotContain("close the client");
                    assertThat(carts(fresh).scan().keys()).containsExactly("bob");
                    assertThat(carts(survivor).scan().keys()).containsExactly("alice");
                }
            }
        }
    }
}
