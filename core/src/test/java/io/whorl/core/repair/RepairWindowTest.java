package io.whorl.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how many pulls a joining node has in flight before and after it has learned the size of a bucket's records. */
class RepairWindowTest {

    /** Without the log, a replica that is too large for a copy would be streamed instead of pulled. */
    private static final BucketOptions KEEPS_LOG =
            BucketOptions.builder().keepChanges(Duration.ofHours(1)).build();

    private final TestWorld world = new TestWorld(1);
    private final WorldNode source = world.node(0);
    private final WorldNode target = world.node(1).contacts(source);

    @BeforeEach
    void startSource() {
        source.options = config -> config.with(NodeOptions.PARTITIONS, 16);
        target.options = source.options;
        target.lanes = 1;
        world.cluster(1);
    }

    @Test
    void copies_of_small_records_do_not_open_the_window_for_a_burst_of_large_ones() {
        fill("small", 1_000);
        BucketDefinition large = fill("large", PartitionCopies.MAX_BYTES);

        joinAndHoldResponsesFor(large);

        assertThat(world.held).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void small_replicas_are_pulled_in_parallel_after_the_first_response(boolean areKeysDeleted) {
        BucketDefinition small = fill("small", 10);
        for (int key = 0; areKeysDeleted && key < 32; key++) {
            source.delete(small, "key" + key);
        }
        joinAndHoldResponsesFor(small);

        world.release();
        world.run(50);

        assertThat(world.held).hasSizeGreaterThan(1);
    }

    private BucketDefinition fill(String name, int valueBytes) {
        BucketDefinition bucket = source.bucket(name, KEEPS_LOG);
        for (int key = 0; key < 32; key++) {
            source.put(bucket, "key" + key, "v".repeat(valueBytes));
        }
        return bucket;
    }

    private void joinAndHoldResponsesFor(BucketDefinition bucket) {
        world.run(5_000);
        world.holds = message -> message.envelope().message() instanceof TransferMessage.PullResponse response
                && response.replica().bucket() == bucket.number()
                && !(response.entries().isEmpty() && response.copies().isEmpty());
        target.start();
        world.until(() -> !world.held.isEmpty());
        world.run(50);
    }
}
