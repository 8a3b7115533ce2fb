package io.whorl.core.store.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiryIndexTest {
    private static final long DAY_MILLIS = 86_400_000;

    @Test
    void a_renewed_key_has_one_entry_on_each_replica() {
        TestWorld world = new TestWorld(4);
        for (int i = 0; i < 3; i++) {
            world.node(i).options = config -> config.with(NodeOptions.PARTITIONS, 1);
        }
        List<WorldNode> nodes = world.cluster(3);
        WorldNode writer = nodes.get(0);
        BucketDefinition bucket = writer.bucket("b", BucketOptions.defaults());
        long now = writer.node.clock().lower();

        for (int day = 1; day <= 10; day++) {
            writer.write(bucket, "k", Mutation.put(WorldNode.bytes("v"), now + day * DAY_MILLIS), 3);
            world.run(1_000);
        }

        for (WorldNode node : nodes) {
            ExpiryIndex index = new ExpiryIndex(new ReplicaId(bucket.number(), 0), node.storage);
            assertThat(index.due(now + 10 * DAY_MILLIS, 100)).isEmpty();
            assertThat(index.due(now + 11 * DAY_MILLIS, 100)).hasSize(1);
        }
    }
}
