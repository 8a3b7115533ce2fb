package io.whorl.benchmarks.calls;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.KeyEvent;
import io.whorl.api.Subscription;
import io.whorl.benchmarks.many.PairedComparison;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Compares a group that has a consumer on each node with one plain subscriber. The handlers are blocked while every key is
 * overwritten, and the round is the time in which they then work off that backlog. They only count the keys.
 */
final class GroupComparison implements CallComparison {
    private static final int KEYS = 15_000;
    private static final int KEYS_PER_PUT_ALL = 5_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Override
    public String name() {
        return "group";
    }

    @Override
    public void run(List<Whorl> nodes, PairedComparison comparison) throws InterruptedException {
        BacklogRound grouped = new BacklogRound(open(nodes.get(0), "consumed"));
        BacklogRound plain = new BacklogRound(open(nodes.get(0), "subscribed"));
        List<Subscription> subscriptions = new ArrayList<>();
        nodes.forEach(node -> subscriptions.add(open(node, "consumed").changes().consume("all", grouped::handle)));
        subscriptions.add(plain.bucket.changes().subscribe(plain::handle));
        subscriptions.forEach(subscription -> subscription.awaitCurrent(TIMEOUT));
        comparison.compare(nodes.size() + " consumers", KEYS, grouped, "one subscriber", KEYS, plain);
        subscriptions.forEach(Subscription::close);
    }

    private static Bucket<Long, Long> open(Whorl node, String name) {
        return node.bucket(name, Codec.int64(), Codec.int64()).timeout(TIMEOUT);
    }

    /** The value of each key is the number of the round that has written it. */
    private static final class BacklogRound implements PairedComparison.TimedRound {
        private final Bucket<Long, Long> bucket;
        private final AtomicIntegerArray handledRounds = new AtomicIntegerArray(KEYS);
        private volatile CompletableFuture<Void> started;
        private volatile CountDownLatch unhandled;
        private long round;

        BacklogRound(Bucket<Long, Long> bucket) {
            this.bucket = bucket;
        }

        @Override
        public void prepare() {
            started = new CompletableFuture<>();
            unhandled = new CountDownLatch(KEYS);
            round++;
            Map<Long, Long> entries = new HashMap<>();
            for (long key = 0; key < KEYS; key++) {
                entries.put(key, round);
                if (entries.size() == KEYS_PER_PUT_ALL) {
                    bucket.putAll(entries);
                    entries.clear();
                }
            }
        }

        @Override
        public void run() throws InterruptedException {
            started.complete(null);
            if (!unhandled.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException(unhandled.getCount() + " changes were not handled within a minute");
            }
        }

        void handle(KeyEvent<Long, Long> event) {
            if (event instanceof KeyEvent.Changed<Long, Long> changed) {
                started.join();
                int written = changed.value().orElseThrow().intValue();
                if (handledRounds.getAndAccumulate(changed.key().intValue(), written, Math::max) < written) {
                    unhandled.countDown();
                }
            }
        }
    }
}
