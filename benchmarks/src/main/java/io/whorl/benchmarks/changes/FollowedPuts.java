package io.whorl.benchmarks.changes;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.KeyEvent;
import io.whorl.api.Subscription;
import io.whorl.benchmarks.many.ManyKeysBenchmark;
import io.whorl.benchmarks.many.PairedComparison;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Compares puts into a bucket that has a follower on each node with puts into a bucket that has none. Every put has a
 * new key, and a round ends only when all followers have received all of its keys. So the followers can neither leave
 * out states nor do their work during the other variant's round.
 */
final class FollowedPuts {
    private static final int CALLERS = 16;

    private final List<Bucket<Long, byte[]>> handles;
    private final int puts;
    private final byte[] value = ChangesBenchmark.value();
    private long nextKey;

    private FollowedPuts(List<Whorl> nodes, String bucket, int puts) {
        this.handles = nodes.stream()
                .map(node -> ChangesBenchmark.bucket(node, bucket))
                .toList();
        this.puts = puts;
    }

    static void compare(List<Whorl> nodes, int puts, PairedComparison comparison) throws InterruptedException {
        FollowedPuts plain = new FollowedPuts(nodes, "plain", puts);
        FollowedPuts followed = new FollowedPuts(nodes, "followed", puts);
        Semaphore deliveries = new Semaphore(0);
        List<Subscription> subscriptions = new ArrayList<>();
        for (Bucket<Long, byte[]> handle : followed.handles) {
            BitSet received = new BitSet();
            int[] count = {0};
            subscriptions.add(handle.changes().subscribe(event -> {
                if (event instanceof KeyEvent.Changed<Long, byte[]> change
                        && !received.get(change.key().intValue())) {
                    received.set(change.key().intValue());
                    if (++count[0] % puts == 0) {
                        deliveries.release();
                    }
                }
            }));
        }
        comparison.compare(
                "put, a follower on each node",
                puts,
                () -> {
                    followed.runRound();
                    if (!deliveries.tryAcquire(nodes.size(), 1, TimeUnit.MINUTES)) {
                        throw new IllegalStateException("the followers did not catch up within a minute");
                    }
                },
                "no follower",
                puts,
                plain::runRound);
        subscriptions.forEach(Subscription::close);
    }

    private void runRound() throws InterruptedException {
        List<Long> keys = LongStream.range(nextKey, nextKey + puts).boxed().toList();
        nextKey += puts;
        ManyKeysBenchmark.runInThreads(
                CALLERS, keys, key -> handles.get((int) (key % handles.size())).put(key, value));
    }
}
