package io.whorl.core.feature.scan;

import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.membership.liveness.PeerMonitor;
import io.whorl.core.meter.Counter;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tells a scan when to ask one more node. A page may take long on a healthy node, so a scan is hedged only if a node that it
 * awaits is overdue, or if its response may have been lost.
 */
public final class PageHedgeTimer implements Lane.Timer {

    private final ShardContext shard;
    private final long failoverNanos;
    private final Supplier<Stream<NodeId>> awaited;
    private final Consumer<Predicate<NodeId>> hedge;
    private final List<NodeId> replaced = new ArrayList<>();
    private final long startedAt;
    private long failoverAt;
    private Lane.Timer timer;

    /**
     * Starts the timer, which runs until it is cancelled.
     *
     * @param failoverNanos see {@link PeerMonitor#failoverNanos}
     * @param hedge asks one more node wherever a matching node is awaited
     */
    public PageHedgeTimer(
            ShardContext shard,
            long failoverNanos,
            Supplier<Stream<NodeId>> awaited,
            Consumer<Predicate<NodeId>> hedge) {
        this.shard = shard;
        this.failoverNanos = failoverNanos;
        this.awaited = awaited;
        this.hedge = hedge;
        this.startedAt = shard.now();
        this.failoverAt = startedAt + failoverNanos;
        schedule();
    }

    /** The checks become rarer, so that they do not add to an overload. */
    private void schedule() {
        timer = shard.schedule(
                Math.min(Math.max(1, failoverAt - shard.now()), PeerMonitor.TICK_NANOS + (shard.now() - startedAt) / 2),
                this::check);
    }

    private void check() {
        boolean isFailover = shard.now() - failoverAt >= 0;
        failoverAt = isFailover ? shard.now() + failoverNanos : failoverAt;
        schedule();
        if (isFailover) {
            hedge.accept(node -> true);
            return;
        }
        PeerMonitor monitor = shard.peers().monitor();
        Optional<NodeId> overdue = awaited.get()
                .filter(node -> monitor.isOverdue(node) && !replaced.contains(node))
                .findFirst();
        if (overdue.isPresent() && monitor.tryHedge(overdue.get())) {
            replaced.add(overdue.get());
            shard.meters().add(Counter.HEDGES);
            hedge.accept(overdue.get()::equals);
        }
    }

    @Override
    public void cancel() {
        timer.cancel();
    }
}
