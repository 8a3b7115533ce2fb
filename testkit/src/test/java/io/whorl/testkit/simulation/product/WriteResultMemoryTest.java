package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.CodecException;
import io.whorl.api.Counters;
import io.whorl.core.meter.MemoryAccount.HeapShare;
import io.whorl.internal.client.ConnectedClient;
import io.whorl.internal.platform.Platform;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A shortage of memory may discard the result of a read, but never that of a write that was applied. */
class WriteResultMemoryTest {

    @Test
    void an_applied_write_is_not_reported_as_overloaded() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("simulated").nodes(1).start();
            ConnectedClient client = world.home().connect(cluster);
            Counters<String> counters = client.counters("counters", Codec.utf8());
            List<HeapShare> shares = List.of(
                    cluster.node(0).memory().responses, client.requests().memory().results);
            shares.forEach(share -> share.charge(2 * share.maxBytes()));
            long capacity = cluster.network().conditions().maxBytesInFlight;

            CompletableFuture<?> add = counters.async().add("k", 1);
            cluster.network().conditions().maxBytesInFlight = -1;
            world.sleep(Duration.ofMillis(200));
            cluster.network().conditions().maxBytesInFlight = capacity;
            world.home().platform().join(add);

            assertThat(counters.get("k")).isOne();
        });
    }

    @Test
    void an_asynchronous_call_returns_its_share_whether_it_succeeds_or_fails() {
        VirtualTime.run(world -> {
            ConnectedClient client =
                    world.home().connect(world.cluster("simulated").nodes(1).start());
            Platform platform = world.home().platform();
            Bucket<String, Long> numbers = client.bucket("texts", Codec.utf8(), Codec.int64());

            platform.join(
                    client.bucket("texts", Codec.utf8(), Codec.utf8()).async().put("k", "text"));
            assertThatThrownBy(() -> platform.join(numbers.async().get("k"))).hasCauseInstanceOf(CodecException.class);

            assertThat(client.requests().memory().calls.bytes()).isZero();
        });
    }
}
