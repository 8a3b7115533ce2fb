package io.whorl.testkit.simulation;

import io.whorl.BucketOperations;
import io.whorl.testkit.simulation.product.Callers;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The scenario that runs an application's own code; see {@link Simulation#callers}. Immutable.
 *
 * @param setUps run before the callers start
 * @param finalChecks run after the cluster has settled
 */
record ApplicationScenario(
        List<Consumer<BucketOperations>> setUps, List<CallerGroup> groups, List<Consumer<BucketOperations>> finalChecks)
        implements Scenario {
    static final ApplicationScenario EMPTY = new ApplicationScenario(List.of(), List.of(), List.of());

    private static final Duration MEAN_PAUSE = Duration.ofMillis(100);

    /** Callers that run the same code. */
    record CallerGroup(int count, BiConsumer<BucketOperations, RandomGenerator> call) {}

    ApplicationScenario withSetUp(Consumer<BucketOperations> setUp) {
        return new ApplicationScenario(append(setUps, setUp), groups, finalChecks);
    }

    ApplicationScenario withCallers(CallerGroup group) {
        return new ApplicationScenario(setUps, append(groups, group), finalChecks);
    }

    ApplicationScenario withFinalCheck(Consumer<BucketOperations> check) {
        return new ApplicationScenario(setUps, groups, append(finalChecks, check));
    }

    private static <T> List<T> append(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    int callerCount() {
        return groups.stream().mapToInt(CallerGroup::count).sum();
    }

    @Override
    public void run(World world) throws InterruptedException {
        SimulatedCluster cluster = world.startCluster();
        setUps.forEach(setUp -> setUp.accept(cluster.anyNode()));
        cluster.settle();
        List<Callers> running = new ArrayList<>();
        for (CallerGroup group : groups) {
            String name = "callers" + (running.size() + 1);
            running.add(Callers.start(world, cluster, name, group.count(), Callers.Placement.ANYWHERE, caller -> {
                RandomGenerator random = caller.random().fork("application")::next;
                caller.repeat(MEAN_PAUSE, () -> group.call().accept(caller.whorl(), random));
            }));
        }
        world.injectFaults();
        for (Callers callers : running) {
            callers.stop();
        }
        cluster.settle();
        finalChecks.forEach(check -> check.accept(cluster.anyNode()));
    }
}
