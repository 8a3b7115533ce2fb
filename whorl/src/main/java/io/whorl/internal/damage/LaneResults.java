package io.whorl.internal.damage;

import io.whorl.core.node.NodeMonitor;
import io.whorl.core.spi.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Accepts one result from each data lane, and passes them all to a consumer on the cluster lane. */
final class LaneResults<T> implements Consumer<T> {
    private final int count;
    private final Lane clusterLane;
    private final Consumer<List<T>> consumer;
    private final List<T> results = new ArrayList<>();

    LaneResults(NodeMonitor node, Lane clusterLane, Consumer<List<T>> consumer) {
        this.count = node.queues().size();
        this.clusterLane = clusterLane;
        this.consumer = consumer;
    }

    @Override
    public void accept(T result) {
        clusterLane.schedule(0, () -> {
            results.add(result);
            if (results.size() == count) {
                consumer.accept(results);
            }
        });
    }
}
