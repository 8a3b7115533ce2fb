package io.whorl.bucket4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.AsyncBucketProxy;
import io.github.bucket4j.distributed.BucketProxy;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class WhorlProxyManagerTest {
    private static final BucketConfiguration TEN_A_DAY = BucketConfiguration.builder()
            .addLimit(limit -> limit.capacity(10).refillGreedy(10, Duration.ofDays(1)))
            .build();

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster =
                TestCluster.builder(3).partitions(4).requestTimeout(Waits.LIMIT).start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static BucketProxy limitOf(int index, String user) {
        Whorl node = cluster.node(index);
        ProxyManager<String> limits = new WhorlProxyManager(node, "rate-limits");
        return limits.builder().build(user, () -> TEN_A_DAY);
    }

    private static Bucket<String, byte[]> stored() {
        return cluster.node(0).bucket("rate-limits", Codec.utf8(), Codec.bytes());
    }

    @Test
    void all_nodes_together_admit_exactly_the_tokens() {
        long admitted = IntStream.range(0, 30)
                .parallel()
                .filter(i -> limitOf(i % 3, "alice").tryConsume(1))
                .count();

        assertThat(admitted).isEqualTo(10);
    }

    @Test
    void a_key_expires_when_its_token_bucket_would_be_full() {
        limitOf(0, "bob").tryConsume(5);

        cluster.advance(Duration.ofHours(11));
        assertThat(limitOf(1, "bob").getAvailableTokens()).isEqualTo(9);
        cluster.advance(Duration.ofHours(2));
        assertThat(stored().get("bob")).isEmpty();
    }

    @Test
    void tokens_above_the_capacity_do_not_expire() {
        limitOf(0, "dave").forceAddTokens(100);

        cluster.advance(Duration.ofDays(2));

        assertThat(limitOf(1, "dave").getAvailableTokens()).isEqualTo(110);
    }

    @Test
    void dropping_the_bucket_resets_all_limits() {
        ProxyManager<String> limits = new WhorlProxyManager(cluster.node(0), "dropped-limits");
        BucketProxy limit = limits.builder().build("erin", () -> TEN_A_DAY);
        AsyncBucketProxy asyncLimit =
                limits.asAsync().builder().build("erin", () -> CompletableFuture.completedFuture(TEN_A_DAY));
        assertThat(limit.tryConsume(10)).isTrue();

        cluster.node(0).dropBucket("dropped-limits");
        assertThat(limit.tryConsume(10)).isTrue();
        cluster.node(0).dropBucket("dropped-limits");
        assertThat(asyncLimit.tryConsume(10).join()).isTrue();
        assertThat(limit.tryConsume(1)).isFalse();
    }

    @Test
    void the_configuration_can_set_another_expiry() {
        consumeWith("fixed", ExpirationAfterWriteStrategy.fixedTimeToLive(Duration.ofDays(3)));
        consumeWith("never", ExpirationAfterWriteStrategy.none());

        cluster.advance(Duration.ofDays(2));
        assertThat(stored().get("fixed")).isPresent();
        cluster.advance(Duration.ofDays(2));
        assertThat(stored().get("fixed")).isEmpty();
        assertThat(stored().get("never")).isPresent();
    }

    private static void consumeWith(String key, ExpirationAfterWriteStrategy expiry) {
        ClientSideConfig config = ClientSideConfig.getDefault().withExpirationAfterWriteStrategy(expiry);
        ProxyManager<String> limits = new WhorlProxyManager(cluster.node(0), "rate-limits", config);
        AsyncBucketProxy limit =
                limits.asAsync().builder().build(key, () -> CompletableFuture.completedFuture(TEN_A_DAY));
        assertThat(limit.tryConsume(1).join()).isTrue();
    }

    @Test
    void siblings_do_not_fail_a_command() {
        limitOf(0, "template").tryConsume(9);
        byte[] oneTokenLeft = stored().get("template").orElseThrow();
        CausalContext absent = stored().fetch("carol").context();
        stored().put("carol", oneTokenLeft, absent);
        stored().put("carol", oneTokenLeft, absent);

        assertThat(limitOf(0, "carol").tryConsume(1)).isTrue();
        assertThat(limitOf(1, "carol").tryConsume(1)).isFalse();
    }

    @Test
    void a_limit_that_starts_empty_admits_a_rare_caller() {
        BucketConfiguration startsEmpty = BucketConfiguration.builder()
                .addLimit(limit -> limit.capacity(10)
                        .refillIntervally(10, Duration.ofDays(1))
                        .initialTokens(0))
                .build();
        BucketProxy limit =
                new WhorlProxyManager(cluster.node(0), "rate-limits").builder().build("frank", () -> startsEmpty);

        assertThat(limit.tryConsume(1)).isFalse();
        cluster.advance(Duration.ofDays(30));
        assertThat(limit.tryConsume(1)).isTrue();
    }
}
