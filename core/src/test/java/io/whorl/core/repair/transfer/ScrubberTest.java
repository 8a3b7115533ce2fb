package io.whorl.core.repair.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.WorldNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScrubberTest extends OnePartitionFixture {
    private WorldNode node;
    private Scrubber scrubber;

    @BeforeEach
    void storeSeveralStepsOfData() {
        start(2, BucketOptions.defaults());
        deliverOnly();
        node = nodes.get(0);
        scrubber = new Scrubber(shard(node), shard(node).replicas());
        for (int i = 0; i < 500; i++) {
            replica(node).write(WorldNode.bytes(i + "k".repeat(1_000)), PUT, 1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RECORDS", "DOTS"})
    void each_slot_change_has_the_replica_read_to_its_last_entry(Space space) {
        world.until(() -> scrubber.isScrubbed(replica(node), 1));
        node.storage.entries(space).lastEntry().getValue()[5] ^= 4;

        assertThat(scrubber.isScrubbed(replica(node), 2)).isFalse();
        world.run(10);

        assertThat(replica(node).health().isQuarantined()).isTrue();
        assertThat(scrubber.isScrubbed(replica(node), 2)).isFalse();
    }
}
