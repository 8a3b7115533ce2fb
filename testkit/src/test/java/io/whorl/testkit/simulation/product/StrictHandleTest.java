package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StrictHandleTest {
    @Test
    void a_handle_stays_strict_when_it_gets_further_options() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.startCluster();
            cluster.node(0)
                    .createBucket("single", BucketOptions.builder().replicas(1).build());
            Bucket<Integer, Integer> sloppy = cluster.node(0).bucket("single", Codec.int32(), Codec.int32());
            Bucket<Integer, Integer> strict = sloppy.strict()
                    .readQuorum(1)
                    .writeQuorum(1)
                    .expireAfter(Duration.ofHours(1))
                    .timeout(Duration.ofSeconds(30))
                    .keepingExpiry();
            int key = IntStream.range(0, 100)
                    .filter(any -> sloppy.holders(any)
                            .get(0)
                            .nodeId()
                            .equals(cluster.node(2).nodeId()))
                    .findFirst()
                    .orElseThrow();
            cluster.stop(2);
            world.sleep(Duration.ofSeconds(10));

            sloppy.put(key, 1);
            assertThatThrownBy(() -> strict.put(key, 2))
                    .hasMessageContaining("the write needs 1 of the key's replicas");
            assertThatThrownBy(() -> strict.get(key)).hasMessageContaining("the read needs 1 of the key's replicas");
        });
    }
}
