package io.whorl.bucket4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.AsyncBucketProxy;
import io.github.bucket4j.distributed.BucketProxy;
import io.whorl.BucketOperations;
import io.whorl.support.TestSeeds;
import io.whorl.testkit.simulation.product.ProgressLoad;
import io.whorl.testkit.simulation.product.ProgressLoad.AppInstance;
import io.whorl.testkit.simulation.product.ProgressLoad.DistantPart;
import io.whorl.testkit.simulation.product.ProgressLoad.LoadLayout;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the proxy manager in the simulator. All instances take tokens of one key, with the default timeout. */
@Tag("slow")
class RateLimitSeedsTest {
    private static final String KEY = "alice";
    private static final int THREADS = 3;
    private static final int FEW_TOKENS = 60;

    /** More than a run can take, so every call writes. */
    private static final int MANY_TOKENS = 1_000_000;

    private static final Duration LOAD = Duration.ofSeconds(10);

    private long answered;
    private long granted;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource(TestSeeds.SOURCE)
    void every_call_is_answered_while_the_others_go_on(long seed) {
        VirtualTime.run(seed, world -> {
            SplitMixRandom random = world.random("limit");
            int tokens = random.chance(0.25) ? FEW_TOKENS : MANY_TOKENS;
            takeTokens(world, LoadLayout.draw(world), tokens, Duration.ofMillis(random.pick(List.of(5, 50, 400))));
        });
    }

    @ParameterizedTest(name = "{0} nodes, {1} clients, distant: {2}")
    @CsvSource({"6,0,ALL_NODES", "4,4,CLIENTS"})
    void a_limit_that_grants_tokens_in_every_round_trip_starves_no_caller(int nodes, int clients, DistantPart distant) {
        LoadLayout layout = new LoadLayout(nodes, clients, distant, Duration.ofMillis(300));
        VirtualTime.run(world -> takeTokens(world, layout, MANY_TOKENS, Duration.ofMillis(5)));
    }

    @ParameterizedTest(name = "distant: {0}")
    @EnumSource(names = {"ONE_NODE", "CLIENTS"})
    void each_instance_gets_tokens_of_an_exhausted_limit_that_refills_in_every_round_trip(DistantPart distant) {
        BucketConfiguration scarce = BucketConfiguration.builder()
                .addLimit(limit -> limit.capacity(5).refillGreedy(10, Duration.ofSeconds(1)))
                .build();
        VirtualTime.run(world -> {
            ProgressLoad load = new ProgressLoad(
                    world, new LoadLayout(3, 2, distant, Duration.ofMillis(300)), RateLimitSeedsTest::limits);
            for (AppInstance instance : load.instances()) {
                BucketProxy limit = limits(instance.whorl()).builder().build(KEY, () -> scarce);
                load.repeat(
                        instance,
                        "limit",
                        Duration.ofMillis(20),
                        () -> assertThat(world.holdsWithin(LOAD, () -> limit.tryConsume(1)))
                                .as("instance %d gets a token", instance.index())
                                .isTrue());
            }
            load.stopAfter(LOAD);
        });
    }

    private void takeTokens(World world, LoadLayout layout, int tokens, Duration pause) throws InterruptedException {
        BucketConfiguration daily = BucketConfiguration.builder()
                .addLimit(limit -> limit.capacity(tokens).refillIntervally(tokens, Duration.ofDays(1)))
                .build();
        ProgressLoad load = new ProgressLoad(world, layout, RateLimitSeedsTest::limits);
        for (AppInstance instance : load.instances()) {
            WhorlProxyManager limits = limits(instance.whorl());
            BucketProxy blocking = limits.builder().build(KEY, () -> daily);
            AsyncBucketProxy async =
                    limits.asAsync().builder().build(KEY, () -> CompletableFuture.completedFuture(daily));
            SplitMixRandom styles = world.random("async-" + instance.index());
            for (int thread = 0; thread < THREADS; thread++) {
                boolean isAsync = styles.chance(0.4);
                load.repeat(
                        instance,
                        "limit",
                        pause,
                        () -> count(isAsync ? instance.platform().join(async.tryConsume(1)) : blocking.tryConsume(1)));
            }
        }
        load.stopAfter(LOAD);

        BucketProxy limit = limits(load.instances().get(0).whorl()).builder().build(KEY, () -> daily);
        assertThat(granted).isEqualTo(Math.min(answered, tokens));
        assertThat(limit.getAvailableTokens()).isEqualTo(tokens - granted);
    }

    private static WhorlProxyManager limits(BucketOperations whorl) {
        return new WhorlProxyManager(whorl, "rate-limits");
    }

    private void count(boolean isGranted) {
        answered++;
        granted += isGranted ? 1 : 0;
    }
}
