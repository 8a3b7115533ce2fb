package io.whorl.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Subscription;
import io.whorl.support.CapturedLog;
import io.whorl.testkit.simulation.product.ProgressLoad;
import io.whorl.testkit.simulation.product.ProgressLoad.AppInstance;
import io.whorl.testkit.simulation.product.ProgressLoad.DistantPart;
import io.whorl.testkit.simulation.product.ProgressLoad.LoadLayout;
import io.whorl.testkit.simulation.product.VirtualTime;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a group in which a turn of every consumer takes most of a lease. The load fails if a call does. */
@Tag("slow")
class DistantGroupTest {
    /** About ten turns of each of the seven consumers. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Map<Integer, Subscription> subscriptions = new TreeMap<>();

    /** A step that begins without a reservation has the usual timeout, and may fail. A consumer tries one every minute. */
    @Test
    void the_steps_of_a_consumer_outlast_the_turns_of_the_others() {
        try (CapturedLog log = new CapturedLog()) {
            runGroup();

            assertThat(log.text().lines())
                    .filteredOn(line -> line.contains("cannot reach the group's register"))
                    .hasSizeLessThanOrEqualTo(3 * subscriptions.size());
        }
    }

    private void runGroup() {
        VirtualTime.run(world -> {
            LoadLayout layout = new LoadLayout(4, 3, DistantPart.ALL_NODES, Duration.ofMillis(300));
            ProgressLoad load = new ProgressLoad(
                    world, layout, whorl -> consume(whorl, "first").close());
            for (AppInstance instance : load.instances()) {
                load.repeat(instance, "consume", Duration.ofMillis(400), () -> putAndAwait(instance));
            }
            load.awaitEachCaller();
            load.stopAfter(LIMIT);
        });
    }

    private void putAndAwait(AppInstance instance) {
        if (!subscriptions.containsKey(instance.index())) {
            subscriptions.put(instance.index(), consume(instance.whorl(), "group"));
        }
        orders(instance.whorl()).put(instance.index(), 1);
        subscriptions.get(instance.index()).awaitCurrent(LIMIT);
    }

    private static Subscription consume(BucketOperations whorl, String group) {
        return orders(whorl).changes().consume(group, event -> {});
    }

    private static Bucket<Integer, Integer> orders(BucketOperations whorl) {
        return whorl.bucket("orders", Codec.int32(), Codec.int32()).timeout(LIMIT);
    }
}
