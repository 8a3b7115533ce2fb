package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.api.Resolver;
import io.whorl.api.UnresolvedSiblingsException;
import io.whorl.api.WriteOptions;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Concurrent writes of equal bytes are no conflict if they are plain puts, and are one if they have built on a value. */
class EqualPutsTest {
    private static final CompositeKey<String, String> KEY = CompositeKey.of("secret", "k");

    /** A write that two nodes make, each with its own number. */
    enum RacingWrite {
        PUT((stock, node) -> stock.put(KEY, 1)),
        PUT_WITH_EXPIRY((stock, node) -> stock.put(KEY, 1, Duration.ofDays(1 + node))),
        PUT_ALL((stock, node) -> stock.putAll(Map.of(KEY, 1))),
        PUT_IN_BATCH((stock, node) -> stock.batch().put(KEY, 1).commit()),
        CONFLICTING_PUT((stock, node) -> stock.put(KEY, node)),
        CONFLICTING_UPDATE((stock, node) -> stock.update(KEY, old -> old.orElseThrow() + 1)),
        CONFLICTING_PUT_WITH_CONTEXT(
                (stock, node) -> stock.put(KEY, 1, stock.fetch(KEY).context()));

        private final BiConsumer<Bucket<CompositeKey<String, String>, Integer>, Integer> call;

        RacingWrite(BiConsumer<Bucket<CompositeKey<String, String>, Integer>, Integer> call) {
            this.call = call;
        }
    }

    private static Bucket<CompositeKey<String, String>, Integer> stock(BucketOperations whorl) {
        return whorl.bucket("stock", Codec.composite(Codec.utf8(), Codec.utf8()), Codec.int32());
    }

    /** Makes the write on both sides of a network partition, and returns a client's handle after that has healed. */
    private static Bucket<CompositeKey<String, String>, Integer> race(World world, RacingWrite write)
            throws InterruptedException {
        SimulatedCluster cluster = world.cluster("simulated").nodes(2).start();
        stock(cluster.node(0)).put(KEY, 0);
        cluster.settle();
        List<SimulatedHost> hosts = cluster.hosts();
        cluster.network().cut(hosts.subList(0, 1), hosts.subList(1, 2));
        cluster.network().cut(hosts.subList(1, 2), hosts.subList(0, 1));
        world.sleep(Duration.ofMinutes(1));
        for (int node = 0; node < 2; node++) {
            write.call.accept(stock(cluster.node(node)).with(WriteOptions.quorum(1)), node);
        }
        cluster.network().heal();
        cluster.settle();
        return stock(world.newMachine().connect(cluster));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "PUT.*")
    void equal_plain_puts_are_one_value(RacingWrite write) {
        VirtualTime.run(world -> {
            Bucket<CompositeKey<String, String>, Integer> stock = race(world, write);

            assertThat(stock.fetch(KEY).values()).containsExactly(1);
            assertThat(stock.update(KEY, old -> old.orElseThrow() + 1)).isEqualTo(2);
            assertThat(stock.fetch(KEY).values()).containsExactly(2);
        });
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "CONFLICTING.*")
    void other_siblings_fail_an_update_until_the_advice_is_followed(RacingWrite write) {
        VirtualTime.run(world -> {
            Bucket<CompositeKey<String, String>, Integer> stock = race(world, write);

            assertThatThrownBy(() -> stock.update(KEY, old -> 7))
                    .hasMessageContaining("bucket.resolvedBy(Resolver.latest()).update(key, ...)")
                    .hasMessageNotContaining("secret")
                    .isInstanceOfSatisfying(UnresolvedSiblingsException.class, e -> {
                        assertThat(e.siblings()).isEqualTo(2);
                        assertThat(e.bucket()).contains("stock");
                        assertThat(e.key()).contains(KEY);
                    });
            stock.resolvedBy(Resolver.latest()).update(KEY, old -> 7);
            assertThat(stock.fetch(KEY).values()).containsExactly(7);
        });
    }

    @Test
    void an_update_waits_for_the_write_that_removes_new_siblings() {
        VirtualTime.run(world -> {
            Bucket<CompositeKey<String, String>, Integer> stock =
                    stock(world.cluster("simulated").nodes(1).start().node(0));
            CausalContext absent = stock.fetch(KEY).context();
            stock.put(KEY, 1, absent);
            stock.put(KEY, 2, absent);
            world.spawn("writer", () -> {
                world.sleep(Duration.ofMillis(100));
                stock.put(KEY, 5);
            });

            assertThat(stock.update(KEY, old -> old.orElseThrow() + 1)).isEqualTo(6);
        });
    }
}
