package io.whorl.product;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what virtual time cannot show of near caches: races between instructions, and garbage collection. */
@Tag("slow")
class NearCacheThreadsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final TestCluster cluster = TestCluster.builder(3).partitions(16).start();

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void a_read_that_overlaps_an_own_write_is_not_kept() {
        Bucket<String, Long> cached =
                cluster.node(1).bucket("counts", Codec.utf8(), Codec.int64()).cached(100, HOUR);
        AtomicLong written = new AtomicLong();
        cached.put("k", 0L);
        ExecutorService threads = Executors.newFixedThreadPool(4);
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            readers.add(CompletableFuture.runAsync(
                    () -> {
                        while (!threads.isShutdown()) {
                            long atLeast = written.get();
                            assertThat(cached.get("k").orElseThrow()).isGreaterThanOrEqualTo(atLeast);
                            Thread.yield();
                        }
                    },
                    threads));
        }
        try {
            for (long value = 1; value <= 300; value++) {
                cached.put("k", value);
                written.set(value);
            }
        } finally {
            threads.shutdown();
        }
        readers.forEach(CompletableFuture::join);
    }

    @Test
    void many_caches_share_one_thread_which_ends_when_their_handles_are_gone() {
        Bucket<String, String> bucket = cluster.node(1).bucket("dropped-handles", Codec.utf8(), Codec.utf8());
        List<Bucket<String, String>> handles = new ArrayList<>();
        IntStream.rangeClosed(1, 200).forEach(entries -> handles.add(bucket.cached(entries, HOUR)));
        assertThat(feedThreads()).isOne();

        handles.clear();
        await().pollInterval(Duration.ofMillis(500)).until(() -> {
            System.gc();
            return feedThreads() == 0;
        });

        bucket.put("book", "10");
        Bucket<String, String> cached = bucket.cached(1, HOUR);
        // A hit returns the same object.
        await().until(() ->
                cached.get("book").orElseThrow() == cached.get("book").orElseThrow());
    }

    private static long feedThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("whorl-changes-dropped-handles"))
                .count();
    }
}
