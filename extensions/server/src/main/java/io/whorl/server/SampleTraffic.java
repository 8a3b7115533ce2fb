package io.whorl.server;

import io.whorl.Whorl;
import io.whorl.api.WhorlException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Sends a few visitors per second through the nodes of {@code whorl dev}, so that there is something to watch. */
final class SampleTraffic implements AutoCloseable {
    private static final long INTERVAL_MILLIS = 100;
    /** Skipping some visits makes the graphs look like real traffic. */
    private static final double VISIT_PROBABILITY = 0.6;

    private final List<SampleShop> shops;
    private final Random random = new Random();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "whorl-sample-traffic");
        thread.setDaemon(true);
        return thread;
    });

    private SampleTraffic(List<Whorl> nodes) {
        shops = nodes.stream().map(SampleShop::new).toList();
    }

    static SampleTraffic start(List<Whorl> nodes) {
        SampleTraffic traffic = new SampleTraffic(nodes);
        traffic.timer.scheduleWithFixedDelay(traffic::visit, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        return traffic;
    }

    private void visit() {
        try {
            if (random.nextDouble() < VISIT_PROBABILITY) {
                shops.get(random.nextInt(shops.size())).visit(random);
            }
        } catch (WhorlException e) {
            // The user may have dropped a bucket or decommissioned a node. The metrics count the failure.
        }
    }

    /** Lets the current visit finish. Closing the nodes waits for its request. */
    @Override
    public void close() {
        timer.shutdown();
    }
}
