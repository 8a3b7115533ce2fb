package io.whorl.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.View;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ChangeFeedTest {
    @Test
    void a_counter_in_a_view_expires_as_a_whole_with_its_newest_subtotal() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("simulated")
                    .nodes(2)
                    .options(config -> config.with(NodeOptions.PARTITIONS, 1))
                    .start();
            Counters<String> first = cluster.node(0).counters("hits", Codec.utf8());
            Counters<String> second = cluster.node(1).counters("hits", Codec.utf8());
            first.expireAfter(Duration.ofSeconds(5)).add("k", 1);
            world.sleep(Duration.ofSeconds(1));
            second.expireAfter(Duration.ofSeconds(15)).add("k", 10);
            View<String, Long> view = first.changes().view();

            world.sleep(Duration.ofSeconds(10));
            assertThat(view.asMap()).containsEntry("k", 11L);

            world.sleep(Duration.ofSeconds(10));
            assertThat(view.asMap()).isEmpty();
        });
    }
}
