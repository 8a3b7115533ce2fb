package io.whorl.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.product.NarrowLink;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mirror that reaches one of its clusters at 1 Mbit/s, on virtual time. */
@Tag("slow")
class MirrorNarrowLinkTest {
    private static final int KEYS = 200;
    private static final int VALUE_BYTES = 20_000;

    private static Bucket<String, byte[]> photos(BucketOperations cluster) {
        return cluster.bucket("photos", Codec.utf8(), Codec.bytes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_values_cross_the_link_at_most_twice(boolean isSpareFar) {
        VirtualTime.run(world -> {
            SimulatedCluster source = world.cluster("source")
                    .options(config -> config.with(NodeOptions.PARTITIONS, 8))
                    .start();
            SimulatedCluster spare = world.cluster("spare").start();
            for (int i = 0; i < KEYS; i++) {
                photos(source.node(0)).put("key-" + i, new byte[VALUE_BYTES]);
            }
            SimulatedCluster far = isSpareFar ? spare : source;
            NarrowLink link =
                    new NarrowLink(world, far.network(), List.of(world.home().host()), far.hosts(), 125_000);

            try (RunningMirror mirror = Mirror.of(world.home().connect(source))
                    .bucket("photos")
                    .to(world.home().connect(spare))) {
                link.checkEnds(
                        "the mirror",
                        KEYS * VALUE_BYTES,
                        world.spawn("wait", () -> mirror.awaitCurrent(Duration.ofHours(1)))::isDone);
            }
            assertThat(photos(spare.node(0)).scan().count()).isEqualTo(KEYS);
        });
    }
}
