package io.whorl.internal.handle;

import io.whorl.api.Bucket;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.core.config.NodeOptions;
import io.whorl.internal.changes.ChangesHandle;
import io.whorl.internal.feed.FollowedBucket;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import java.time.Duration;

/** Runs a test on virtual time, with a bucket of texts on a single node. */
public abstract class OneNodeFixture {
    protected static final Duration LIMIT = Duration.ofSeconds(5);

    protected int partitions = 1;
    protected World world;
    protected SimulatedCluster cluster;
    protected Bucket<String, String> texts;

    protected void run(World.Task script) {
        VirtualTime.run(started -> {
            world = started;
            cluster = world.cluster("simulated")
                    .nodes(1)
                    .options(config -> config.with(NodeOptions.PARTITIONS, partitions))
                    .start();
            texts = cluster.node(0).bucket("texts", Codec.utf8(), Codec.utf8());
            script.run();
        });
    }

    protected FollowedBucket<String, String> followed() {
        return ((ChangesHandle<String, String>) texts.changes()).bucket();
    }

    protected void putSiblings(String key, String older, String newer) {
        CausalContext read = texts.fetch(key).context();
        texts.put(key, older, read);
        texts.put(key, newer, read);
    }
}
