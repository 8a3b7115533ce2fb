package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Registers;
import io.whorl.testkit.simulation.product.Callers;
import io.whorl.testkit.simulation.product.Callers.Placement;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.List;

/**
 * Changes registers through nodes and clients, and retries with idempotency tokens as an application would. What the
 * callers see must be linearizable, and a retried change must take effect once. {@link RegisterAppends} covers the
 * updates and the map view, and {@link RegisterSwaps} the conditional changes.
 */
public final class RegisterScenario implements Scenario {
    /** How often a caller tries one change. */
    static final int MAX_ATTEMPTS = 5;

    private static final int CALLERS = 3;
    private static final Duration MEAN_PAUSE = Duration.ofMillis(300);
    private static final Duration BACK_OFF = Duration.ofSeconds(1);

    /** The short timeout lets requests time out while they are being applied. */
    private static final List<Duration> TIMEOUTS =
            List.of(Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofSeconds(1), Duration.ofSeconds(5));

    @Override
    public void run(World world) throws InterruptedException {
        SimulatedCluster cluster = world.startCluster();
        RegisterAppends.open(cluster.anyNode());
        RegisterSwaps.open(cluster.anyNode());
        cluster.settle();
        RegisterAppends appends = new RegisterAppends(world);
        RegisterSwaps swaps = new RegisterSwaps(world);
        Callers appenders = Callers.start(world, cluster, "appender", CALLERS, Placement.ANYWHERE, caller -> {
            Registers<String, String> lists = RegisterAppends.open(caller.whorl());
            caller.repeat(MEAN_PAUSE, BACK_OFF, () -> appends.step(caller, lists));
        });
        Callers swappers = Callers.start(world, cluster, "swapper", CALLERS, Placement.ANYWHERE, caller -> {
            Registers<String, Long> seats = RegisterSwaps.open(caller.whorl());
            caller.repeat(MEAN_PAUSE, BACK_OFF, () -> swaps.step(caller.random(), seats));
        });

        world.injectFaults();
        appenders.stop();
        swappers.stop();
        cluster.settle();

        appends.finish(cluster.anyNode());
        swaps.finish(cluster.anyNode());
    }

    static <V> Registers<String, V> withAnyTimeout(Registers<String, V> registers, SplitMixRandom random) {
        return registers.with(random.pick(TIMEOUTS));
    }
}
