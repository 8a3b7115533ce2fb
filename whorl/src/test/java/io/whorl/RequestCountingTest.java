package io.whorl;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.whorl.api.Bucket;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.api.Metrics;
import io.whorl.api.RequestKind;
import io.whorl.api.RequestMetrics;
import io.whorl.api.RequestResult;
import io.whorl.support.Waits;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that every request of an application is counted exactly once, whatever its result. */
class RequestCountingTest {
    private Whorl node;
    private Bucket<String, String> carts;

    @BeforeEach
    void start() {
        node = Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .clusterName("shop")
                .maxValueSize(16)
                .start();
        carts = node.bucket("carts", Codec.utf8(), Codec.utf8());
    }

    @AfterEach
    void close() {
        node.close();
    }

    private RequestMetrics requests(RequestKind kind) {
        return node.metrics().requests(kind);
    }

    private static void assertCounted(RequestMetrics metrics, Map<RequestResult, Long> expected) {
        expected.forEach((result, count) ->
                assertThat(metrics.count(result)).as("%s", result).isEqualTo(count));
        assertThat(metrics.total())
                .isEqualTo(expected.values().stream().mapToLong(Long::longValue).sum());
    }

    @Test
    void counts_the_blocking_and_the_asynchronous_count_alike() {
        carts.scan().count();
        long pages = requests(RequestKind.GET).total();
        assertThat(pages).isPositive();
        carts.async().scan().count().join();
        assertThat(requests(RequestKind.GET).total()).isGreaterThan(pages);
    }

    @Test
    void counts_blocking_calls() {
        carts.put("alice", "book");
        CausalContext context = carts.fetch("alice").context();
        carts.get("alice");
        carts.put("alice", "pen", context);
        carts.update("alice", old -> "cup");
        carts.delete("alice");
        carts.delete("alice", context);

        assertCounted(requests(RequestKind.PUT), Map.of(RequestResult.OK, 2L));
        assertCounted(requests(RequestKind.GET), Map.of(RequestResult.OK, 2L));
        assertCounted(requests(RequestKind.UPDATE), Map.of(RequestResult.OK, 1L));
        assertCounted(requests(RequestKind.DELETE), Map.of(RequestResult.OK, 2L));
        assertThat(requests(RequestKind.PUT).latencies().count()).isEqualTo(2);
        assertThat(requests(RequestKind.PUT).latencies().max()).isPositive();
        // The caller receives its result just before the lane removes the request.
        await().untilAsserted(() ->
                assertThat(node.metrics().value("gauge.requests_under_way")).hasValue(0));
    }

    @Test
    void counts_async_calls() {
        var async = carts.async();
        async.put("alice", "book").join();
        CausalContext context = async.fetch("alice").join().context();
        async.get("alice").join();
        async.put("alice", "pen", context).join();
        async.update("alice", old -> "cup").join();
        async.delete("alice").join();
        async.delete("alice", context).join();
        async.sync().get("alice");

        assertCounted(requests(RequestKind.PUT), Map.of(RequestResult.OK, 2L));
        assertCounted(requests(RequestKind.GET), Map.of(RequestResult.OK, 3L));
        await().untilAsserted(() -> assertCounted(requests(RequestKind.UPDATE), Map.of(RequestResult.OK, 1L)));
        assertCounted(requests(RequestKind.DELETE), Map.of(RequestResult.OK, 2L));
    }

    @Test
    void counts_calls_with_invalid_arguments() {
        catchThrowable(() -> carts.put("alice", "x".repeat(17)));
        catchThrowable(() -> carts.async().put("alice", "x".repeat(17)).join());
        catchThrowable(() -> carts.put("x".repeat(1 << 17), "x"));
        catchThrowable(() -> carts.put("\ud800", "x"));
        catchThrowable(() -> carts.put("", "x"));
        catchThrowable(() -> carts.async().put("", "x"));
        assertCounted(
                requests(RequestKind.PUT),
                Map.of(RequestResult.TOO_LARGE, 3L, RequestResult.CODEC_FAILED, 1L, RequestResult.CALLER_FAILED, 2L));
        assertThat(requests(RequestKind.PUT).latencies().count()).isZero();
    }

    @Test
    void counts_exceptions_from_application_code() {
        CausalContext first = carts.put("alice", "book");
        carts.put("alice", "pen", first);
        carts.put("alice", "cup", first);
        Bucket<String, String> failing = carts.resolvedBy(siblings -> {
            throw new IllegalStateException("deliberate");
        });
        catchThrowable(() -> failing.get("alice"));
        catchThrowable(() -> failing.async().get("alice").join());
        catchThrowable(() -> carts.update("alice", old -> "x"));
        catchThrowable(() -> carts.update("bob", old -> {
            throw new AssertionError("deliberate");
        }));
        assertCounted(requests(RequestKind.GET), Map.of(RequestResult.CALLER_FAILED, 2L));
        assertCounted(
                requests(RequestKind.UPDATE),
                Map.of(RequestResult.UNRESOLVED_SIBLINGS, 1L, RequestResult.CALLER_FAILED, 1L));
    }

    @Test
    void counts_interrupted_calls_and_calls_after_close() {
        Thread.currentThread().interrupt();
        catchThrowable(() -> carts.get("alice"));
        assertThat(Thread.interrupted()).isTrue();
        node.close();
        catchThrowable(() -> carts.get("alice"));
        catchThrowable(() -> carts.async().get("alice").join());
        assertCounted(requests(RequestKind.GET), Map.of(RequestResult.INTERRUPTED, 1L, RequestResult.NODE_CLOSED, 2L));
    }

    @Test
    void the_snapshot_includes_the_gauges_of_the_node() {
        carts.put("alice", "book");
        // The caller receives its result just before the lane removes the request.
        await().untilAsserted(() -> assertThat(node.metrics().value("gauge.lane_0_requests_under_way"))
                .hasValue(0));
        Metrics metrics = node.metrics();
        assertThat(metrics.value("gauge.replicas")).hasValue(256);
        assertThat(metrics.value("gauge.replicas_in_doubt")).hasValue(0);
        assertThat(metrics.value("gauge.lane_0_waiting")).isPresent();
        assertThat(metrics.value("counter.transport_violations")).hasValue(0);
        assertThat(metrics.toString()).contains("put: ok=1");
    }
}
