package io.whorl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.whorl.api.Bucket;
import io.whorl.api.BucketMismatchException;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.api.Counters;
import io.whorl.api.Registers;
import io.whorl.api.Scan;
import io.whorl.api.Sets;
import io.whorl.support.Waits;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that contexts, scan tokens and handles reach only the bucket and the cluster for which they were made. */
class ForeignTokensTest {
    private static final String OTHER_CLUSTER = "another cluster";

    private final Whorl node = Whorl.builder().requestTimeout(Waits.LIMIT).start();

    /** Creates the same buckets in the same order, and so gives them the same numbers. */
    private final Whorl rebuilt = Whorl.builder().requestTimeout(Waits.LIMIT).start();

    @AfterEach
    void close() {
        node.close();
        rebuilt.close();
    }

    private static Bucket<String, String> carts(Whorl node) {
        Bucket<String, String> carts = node.bucket("carts", Codec.utf8(), Codec.utf8());
        List.of("alice", "bob", "carol").forEach(user -> carts.put(user, "book"));
        return carts;
    }

    private static Scan<CompositeKey<String, Long>, String> newestOrders(Whorl node) {
        Bucket<CompositeKey<String, Long>, String> orders =
                node.bucket("orders", Codec.composite(Codec.utf8(), Codec.sortedInt64()), Codec.utf8());
        List.of(255L, 256L).forEach(number -> orders.put(CompositeKey.of("alice", number), "order " + number));
        return orders.scan().prefix(CompositeKey.of("alice")).descending();
    }

    private static Registers<String, String> seats(Whorl node) {
        Registers<String, String> seats = node.registers("seats", Codec.utf8(), Codec.utf8());
        List.of("1A", "1B").forEach(seat -> seats.putIfAbsent(seat, "alice"));
        return seats;
    }

    @Test
    void a_scan_token_continues_only_in_its_own_cluster() {
        List<Function<Whorl, Scan<?, ?>>> scans = List.of(
                whorl -> carts(whorl).scan(),
                ForeignTokensTest::newestOrders,
                whorl -> seats(whorl).scan());
        for (Function<Whorl, Scan<?, ?>> open : scans) {
            Scan<?, ?> own = open.apply(node);
            Scan<?, ?> foreign = open.apply(rebuilt);
            String token = own.pageSize(1).page().next().orElseThrow();

            assertThat(own.after(token).count()).isEqualTo(own.count() - 1);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> foreign.after(token))
                    .withMessageContainingAll(OTHER_CLUSTER, "start the scan again");
        }
    }

    @Test
    void another_cluster_rejects_a_context() {
        CausalContext context = carts(node).fetch("alice").context();
        Bucket<String, String> foreign = carts(rebuilt);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> foreign.delete("alice", context))
                .withMessageContainingAll(OTHER_CLUSTER, "fetch this key");
    }

    @Test
    void a_bucket_that_was_created_again_rejects_the_earlier_tokens_and_contexts() {
        Bucket<String, String> before = carts(node);
        CausalContext context = before.fetch("alice").context();
        String token = before.scan().pageSize(1).page().next().orElseThrow();
        node.dropBucket("carts");
        Bucket<String, String> after = carts(node);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> after.put("alice", "pen", context))
                .withMessageContaining("dropped");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> after.scan().after(token))
                .withMessageContaining("dropped");
    }

    @Test
    void handles_do_not_reach_a_bucket_that_was_created_again() {
        Bucket<String, String> carts = carts(node);
        Counters<String> visits = node.counters("visits", Codec.utf8());
        Sets<String, String> tags = node.sets("tags", Codec.utf8(), Codec.utf8());
        List.of("carts", "visits", "tags").forEach(node::dropBucket);
        carts(node);
        node.counters("visits", Codec.utf8());
        node.sets("tags", Codec.utf8(), Codec.utf8());

        List<Runnable> calls = List.of(
                () -> carts.get("alice"),
                () -> carts.delete("alice"),
                () -> carts.update("alice", old -> "pen"),
                () -> carts.scan().count(),
                carts::clear,
                () -> visits.add("home", 1),
                () -> tags.add("alice", "blue"));
        for (Runnable call : calls) {
            assertThatExceptionOfType(BucketMismatchException.class)
                    .isThrownBy(call::run)
                    .withMessageContaining("dropped");
        }
    }
}
