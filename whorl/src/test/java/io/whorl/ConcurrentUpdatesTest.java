package io.whorl;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.whorl.api.Bucket;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.api.NodeClosedException;
import io.whorl.api.Outcome;
import io.whorl.api.RequestInterruptedException;
import io.whorl.support.Waits;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests concurrent updates of one key, including functions that are slow, block or throw. */
class ConcurrentUpdatesTest {
    private static final long TIMEOUT_SECONDS = 60;

    private Whorl node;
    private Bucket<String, Long> visits;
    private ExecutorService threads;

    @BeforeEach
    void start() {
        node = Whorl.builder()
                .clusterName("shop")
                .requestTimeout(Duration.ofSeconds(TIMEOUT_SECONDS))
                .start();
        visits = node.bucket("visits", Codec.utf8(), Codec.int64());
        threads = Executors.newCachedThreadPool();
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        node.close();
    }

    @Test
    void an_update_in_flight_completes_although_the_node_closes() throws Exception {
        CountDownLatch called = new CountDownLatch(2);
        Function<Optional<Long>, Long> whenClosing = old -> {
            called.countDown();
            Waits.await().pollInSameThread().until(this::isClosing);
            return old.orElse(0L) + 1;
        };
        Future<Long> blocking = threads.submit(() -> visits.update("home", whenClosing));
        CompletableFuture<Long> later = visits.async().update("about", whenClosing);
        assertThat(called.await(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        node.close();
        assertThat(blocking.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isOne();
        assertThat(later.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isOne();
    }

    /** Asks on another thread, because a closing node still serves the function of a running update. */
    private boolean isClosing() throws Exception {
        return threads.submit(() -> catchThrowable(() -> visits.get("home"))).get() instanceof NodeClosedException;
    }

    @Test
    void concurrent_increments_of_one_key_lose_nothing() throws Exception {
        inThreads(8, () -> {
            for (int i = 0; i < 100; i++) {
                visits.update("home", n -> n.orElse(0L) + 1);
            }
        });
        assertThat(visits.fetch("home").values()).containsExactly(800L);
    }

    @Test
    void thousands_of_async_updates_are_all_applied() {
        List<CompletableFuture<Long>> all = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            all.add(visits.async().update("home", n -> n.orElse(0L) + 1));
        }
        all.forEach(CompletableFuture::join);
        assertThat(visits.fetch("home").values()).containsExactly(2_000L);
    }

    @Test
    void a_function_may_change_the_array_that_it_was_given() throws Exception {
        Bucket<String, byte[]> counts = node.bucket("counts", Codec.utf8(), Codec.bytes());
        counts.put("home", new byte[Long.BYTES]);
        inThreads(8, () -> {
            for (int i = 0; i < 50; i++) {
                counts.update("home", old -> {
                    ByteBuffer buffer = ByteBuffer.wrap(old.orElseThrow());
                    buffer.putLong(0, buffer.getLong(0) + 1);
                    return buffer.array();
                });
            }
        });
        assertThat(ByteBuffer.wrap(counts.get("home").orElseThrow()).getLong()).isEqualTo(400);
    }

    @Test
    void a_function_that_returns_its_argument_leaves_the_value_unchanged() {
        visits.put("home", 7L);
        assertThat(visits.update("home", Optional::orElseThrow)).isEqualTo(7L);
        assertThat(visits.fetch("home").values()).containsExactly(7L);
    }

    /** Starts an update whose function runs until the latch is opened. */
    private Future<Long> stuckUpdate(CountDownLatch end) {
        CountDownLatch begun = new CountDownLatch(1);
        Function<Optional<Long>, Long> function = n -> {
            begun.countDown();
            await(end);
            return n.orElse(0L) + 1;
        };
        Future<Long> update = threads.submit(() -> visits.update("home", function));
        await(begun);
        return update;
    }

    private static void await(CountDownLatch latch) {
        assertThat(catchThrowable(() -> assertThat(latch.await(Waits.LIMIT_SECONDS, TimeUnit.SECONDS))
                        .isTrue()))
                .isNull();
    }

    @Test
    void a_slow_function_holds_up_neither_a_touch_nor_a_computeIfAbsent() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        Future<Long> stuck = stuckUpdate(end);

        assertThat(visits.touch("home", Duration.ofHours(1))).isFalse();
        assertThat(visits.async().computeIfAbsent("home", key -> 5L).join()).isEqualTo(5);
        end.countDown();
        assertThat(stuck.get()).isEqualTo(6);
    }

    @Test
    void a_function_may_update_its_own_key() {
        assertThat(visits.update("home", n -> n.orElseGet(() -> visits.update("home", inner -> 10L)) + 1))
                .isEqualTo(11);
    }

    @Test
    void functions_that_update_each_others_keys_do_not_deadlock() throws Exception {
        CountDownLatch both = new CountDownLatch(2);
        List<Future<Long>> updates = new ArrayList<>();
        for (List<String> keys : List.of(List.of("home", "shop"), List.of("shop", "home"))) {
            AtomicInteger calls = new AtomicInteger();
            updates.add(threads.submit(() -> visits.update(keys.get(0), n -> {
                if (calls.incrementAndGet() == 1) {
                    both.countDown();
                    await(both);
                    visits.update(keys.get(1), other -> other.orElse(0L) + 10);
                }
                return n.orElse(0L) + 1;
            })));
        }
        for (Future<Long> update : updates) {
            update.get();
        }
        assertThat(visits.getAll(List.of("home", "shop"))).isEqualTo(Map.of("home", 11L, "shop", 11L));
    }

    @Test
    void a_blocking_update_may_occupy_the_executor_that_an_earlier_update_needs() throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        try (Whorl other = Whorl.builder()
                .requestTimeout(Duration.ofSeconds(TIMEOUT_SECONDS))
                .callbackExecutor(executor)
                .start()) {
            Bucket<String, Long> numbers = other.bucket("numbers", Codec.utf8(), Codec.int64());
            Future<CompletableFuture<Long>> earlier = executor.submit(() -> {
                CompletableFuture<Long> future = numbers.async().update("n", n -> n.orElse(0L) + 1);
                numbers.update("n", n -> n.orElse(0L) + 10);
                return future;
            });
            assertThat(earlier.get().join()).isEqualTo(11);
        } finally {
            executor.shutdown();
        }
    }

    @Test
    void functions_that_throw_do_not_block_later_updates() {
        for (int i = 0; i < 20; i++) {
            assertThat(catchThrowable(() -> visits.update("home", n -> {
                        throw new IllegalStateException("mine");
                    })))
                    .hasMessage("mine");
            assertThat(catchThrowable(() -> visits.async()
                            .update("home", n -> {
                                throw new IllegalStateException("mine");
                            })
                            .join()))
                    .hasRootCauseMessage("mine");
        }
        assertThat(visits.update("home", n -> n.orElse(0L) + 1)).isEqualTo(1L);
    }

    @Test
    void a_queued_update_can_be_interrupted_and_then_writes_nothing() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        Future<Long> stuck = stuckUpdate(end);
        Thread.currentThread().interrupt();
        RequestInterruptedException thrown = catchThrowableOfType(
                RequestInterruptedException.class, () -> visits.update("home", n -> n.orElse(0L) + 1));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(thrown.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        end.countDown();
        stuck.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS);
        assertThat(visits.fetch("home").values()).containsExactly(1L);
    }

    @Test
    void closing_the_node_completes_every_update() {
        List<CompletableFuture<Long>> all = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            all.add(visits.async().update("home", n -> n.orElse(0L) + 1));
        }
        node.close();
        assertThat(all).allSatisfy(future -> {
            Throwable thrown = catchThrowable(() -> future.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS));
            assertThat(thrown == null || thrown.getCause() instanceof NodeClosedException)
                    .as("%s", thrown)
                    .isTrue();
        });
    }

    @Test
    void a_context_is_trusted_unless_it_was_restored_from_bytes_or_text() {
        CausalContext own = visits.put("home", 1L);
        assertThat(own.isTrusted()).isTrue();
        assertThat(visits.fetch("home").context().isTrusted()).isTrue();
        assertThat(CausalContext.trusted(own.toBytes()).isTrusted()).isTrue();
        CausalContext back = CausalContext.parse(own.toToken());
        assertThat(back.isTrusted()).isFalse();
        assertThat(back).isEqualTo(own);
        visits.put("home", 2L, back);
        assertThat(visits.fetch("home").values()).containsExactly(2L);
        visits.delete(
                "home", CausalContext.fromBytes(visits.fetch("home").context().toBytes()));
        assertThat(visits.fetch("home").isAbsent()).isTrue();
    }

    private void inThreads(int count, Runnable task) throws Exception {
        List<Future<?>> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(threads.submit(task));
        }
        for (Future<?> future : all) {
            future.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS);
        }
    }
}
