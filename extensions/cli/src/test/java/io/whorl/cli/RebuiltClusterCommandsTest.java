package io.whorl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.cli.CommandRunner.Printed;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.io.StringWriter;
import java.io.Writer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command keeps running while its cluster is lost, and a new one is bootstrapped at the same address. */
@Tag("slow")
class RebuiltClusterCommandsTest {
    private static Bucket<String, String> carts(TestCluster cluster) {
        return cluster.node(0).bucket("carts", Codec.utf8(), Codec.utf8());
    }

    @Test
    void watch_ends_with_the_reason_and_prints_nothing_of_the_new_cluster() throws Exception {
        try (TestCluster cluster = TestCluster.builder(1).overTcp().start()) {
            carts(cluster).put("alice", "book");
            CommandRunner whorl =
                    CommandRunner.with("--at", cluster.node(0).address(), "--cluster", "test", "--timeout", "120");
            CountDownLatch printing = new CountDownLatch(1);
            Writer out = new StringWriter() {
                @Override
                public void flush() {
                    printing.countDown();
                }
            };
            CompletableFuture<Printed> watch =
                    CompletableFuture.supplyAsync(() -> whorl.runInto(out, "watch", "carts", "--from-beginning"));
            assertThat(printing.await(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();

            cluster.lose(0);
            cluster.restart(0);
            carts(cluster).put("bob", "pen");

            Printed printed = watch.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS);
            assertThat(printed.out()).contains("alice").doesNotContain("bob");
            assertThat(printed.err())
                    .contains("belongs to another cluster", "If the cluster was rebuilt, run the command again.");
            assertThat(printed.code()).isEqualTo(4);
        }
    }
}
