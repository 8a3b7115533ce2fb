package io.whorl.benchmarks.changes;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.KeyEvent;
import io.whorl.api.Subscription;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Compares the time from the start of a put until a subscriber on another node has the change, with the time of a put
 * into a bucket that has no follower. The two alternate, each after a pause.
 */
final class DeliveryLatency {
    /** Keeps the subscriber idle, and the rate of changes below that at which a follower collects them in batches. */
    private static final long PAUSE_MILLIS = 2;

    private record KeyArrival(long key, long nanos) {}

    private DeliveryLatency() {}

    /** @param samples the number of measured pairs, which follow as many for warming up */
    static void measure(List<Whorl> nodes, int samples) throws InterruptedException {
        Bucket<Long, byte[]> plain = ChangesBenchmark.bucket(nodes.get(0), "plain");
        Bucket<Long, byte[]> followed = ChangesBenchmark.bucket(nodes.get(0), "followed");
        byte[] value = ChangesBenchmark.value();
        long[] puts = new long[samples];
        long[] deliveries = new long[samples];
        BlockingQueue<KeyArrival> arrivals = new LinkedBlockingQueue<>();
        Subscription subscription = ChangesBenchmark.bucket(nodes.get(1), "followed")
                .changes()
                .subscribe(event -> {
                    if (event instanceof KeyEvent.Changed<Long, byte[]> change) {
                        arrivals.add(new KeyArrival(change.key(), System.nanoTime()));
                    }
                });
        try (subscription) {
            for (long key = 0; key < 2L * samples; key++) {
                int sample = (int) (key % samples);
                Thread.sleep(PAUSE_MILLIS);
                long start = System.nanoTime();
                plain.put(key, value);
                puts[sample] = System.nanoTime() - start;

                Thread.sleep(PAUSE_MILLIS);
                start = System.nanoTime();
                followed.put(key, value);
                deliveries[sample] = awaitArrival(arrivals, key) - start;
            }
        }
        System.out.printf(
                Locale.ROOT,
                "change at a subscriber on another node %,.0f us, put %,.0f us, ratio of the medians %.2f%n",
                median(deliveries) / 1e3,
                median(puts) / 1e3,
                median(deliveries) / median(puts));
    }

    private static long awaitArrival(BlockingQueue<KeyArrival> arrivals, long key) throws InterruptedException {
        while (true) {
            KeyArrival arrival = arrivals.poll(1, TimeUnit.MINUTES);
            if (arrival == null) {
                throw new IllegalStateException("the change of key " + key + " did not arrive within a minute");
            } else if (arrival.key() == key) {
                return arrival.nanos();
            }
        }
    }

    private static double median(long[] values) {
        return Arrays.stream(values).sorted().toArray()[values.length / 2];
    }
}
