package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.ClientMessage;
import io.whorl.internal.call.CallFormat;
import io.whorl.internal.call.DataCall;
import io.whorl.internal.scan.ScanHandle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests calls that get only a part of their keys from one page or from the near cache. */
class PartialReadsTest {

    @Test
    void a_page_that_ends_before_an_undecodable_value_does_not_skip_it() {
        VirtualTime.run(world -> {
            Whorl node = start(world).node(0);
            node.bucket("b", Codec.utf8(), Codec.bytes()).putAll(Map.of("a", new byte[Long.BYTES], "b", new byte[1]));
            Bucket<String, Long> numbers = node.bucket("b", Codec.utf8(), Codec.int64());

            assertThatThrownBy(() -> numbers.scan().stream().toList()).hasMessageContaining("stopped at key 'b'");
        });
    }

    @Test
    void get_all_reads_the_keys_that_the_near_cache_lacks() {
        VirtualTime.run(world -> {
            Bucket<String, String> carts = start(world).node(0).bucket("carts", Codec.utf8(), Codec.utf8());
            carts.put("alice", "book");
            carts.put("bob", "pen");
            Bucket<String, String> cached = carts.cached(10, Duration.ofHours(1));
            cached.get("alice");
            world.sleep(Duration.ofSeconds(2));
            cached.get("alice");

            assertThat(cached.getAll(List.of("alice", "bob"))).isEqualTo(Map.of("alice", "book", "bob", "pen"));
        });
    }

    @Test
    void a_clear_that_cannot_read_its_second_page_reports_that_it_has_deleted_keys() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = start(world);
            Bucket<Integer, Integer> numbers =
                    world.home().connect(cluster).bucket("numbers", Codec.int32(), Codec.int32());
            numbers.putAll(IntStream.rangeClosed(0, ScanHandle.MAX_PAGE_KEYS)
                    .boxed()
                    .collect(Collectors.toMap(key -> key, key -> key)));
            CallFormat format = new CallFormat();
            AtomicInteger pages = new AtomicInteger();
            cluster.network().conditions().lostMessages = (to, message) -> message instanceof ClientMessage.Call call
                    && !call.isProbe()
                    && format.decodeCall(call.body()).orElseThrow() instanceof DataCall.ScanCall
                    && pages.incrementAndGet() > 1;

            assertThatThrownBy(
                            () -> world.home().platform().join(numbers.async().clear()))
                    .hasMessageContaining("may have deleted only some");
        });
    }

    private static SimulatedCluster start(World world) throws InterruptedException {
        return world.cluster("simulated")
                .nodes(1)
                .options(config -> config.with(NodeOptions.PARTITIONS, 1))
                .start();
    }
}
