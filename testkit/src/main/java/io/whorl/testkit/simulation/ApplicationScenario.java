package io.whorl.testkit.simulation;

import io.whorl.BucketOperations;
import io.whorl.api.BucketMismatchException;
import io.whorl.api.CodecException;
import io.whorl.api.KeyTooLargeException;
import io.whorl.api.PartialFailureException;
import io.whorl.api.UnresolvedSiblingsException;
import io.whorl.api.ValueTooLargeException;
import io.whorl.api.ViewTooLargeException;
import io.whorl.api.WhorlException;
import io.whorl.internal.client.ConnectedClient;
import io.whorl.internal.node.EmbeddedNode;
import io.whorl.testkit.simulation.product.Callers;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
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
    private static final Duration FIRST_SUCCESS_LIMIT = Duration.ofMinutes(1);

    /** The failures that the application's own code or data causes. They persist when the faults have ended. */
    private static final Set<Class<?>> APPLICATION_BUGS = Set.of(
            UnresolvedSiblingsException.class,
            CodecException.class,
            KeyTooLargeException.class,
            ValueTooLargeException.class,
            ViewTooLargeException.class,
            BucketMismatchException.class);

    /** A chain of causes can be circular. */
    private static final int MAX_CAUSES = 100;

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
        world.isolateProcesses();
        SimulatedCluster cluster = world.startCluster();
        runOnNode(world, cluster, "setUp", setUps);
        cluster.settle();
        List<Callers> running = new ArrayList<>();
        for (CallerGroup group : groups) {
            running.add(start(world, cluster, "callers" + (running.size() + 1), group));
        }
        world.injectFaults();
        for (Callers callers : running) {
            callers.stop();
        }
        cluster.settle();
        runOnNode(world, cluster, "finallyCheck", finalChecks);
    }

    private static void runOnNode(
            World world, SimulatedCluster cluster, String name, List<Consumer<BucketOperations>> steps) {
        int host = cluster.hosts().get(0).index();
        CompletableFuture<Void> done =
                world.spawn(cluster.platform(host), name, () -> steps.forEach(step -> call(cluster.node(host), step)));
        world.home().platform().join(done);
    }

    /** Starts callers, and waits for their first call that succeeds. A run in which none can would prove nothing. */
    private static Callers start(World world, SimulatedCluster cluster, String name, CallerGroup group)
            throws InterruptedException {
        AtomicBoolean hasSucceeded = new AtomicBoolean();
        AtomicReference<Exception> lastFailure = new AtomicReference<>();
        Callers callers = Callers.start(world, cluster, name, group.count(), Callers.Placement.ANYWHERE, caller -> {
            RandomGenerator random = caller.random().fork("application")::next;
            caller.repeat(MEAN_PAUSE, () -> {
                try {
                    call(caller.whorl(), whorl -> group.call().accept(whorl, random));
                    hasSucceeded.set(true);
                } catch (Exception e) {
                    lastFailure.set(e);
                    throwFailedRequest(e);
                    throw e;
                }
            });
        });
        if (!world.holdsWithin(FIRST_SUCCESS_LIMIT, hasSucceeded::get) && lastFailure.get() != null) {
            throw new AssertionError(
                    "every call of " + name + " has failed for a minute, before any fault was injected",
                    lastFailure.get());
        }
        return callers;
    }

    /** Runs the application's code. */
    private static void call(BucketOperations whorl, Consumer<BucketOperations> code) {
        try {
            code.accept(whorl);
        } catch (Exception e) {
            requireOpen(whorl);
            throw e;
        }
        requireOpen(whorl);
    }

    /**
     * Throws the failed request that has caused an exception, if there is one. An {@link Error} in between, such as a
     * failed assertion, hides it.
     *
     * @throws AssertionError if the request has failed because of a bug in the application
     */
    private static void throwFailedRequest(Exception thrown) {
        Throwable cause = thrown;
        for (int i = 0; i < MAX_CAUSES && cause instanceof Exception; i++, cause = cause.getCause()) {
            if (cause instanceof WhorlException failure) {
                if (isApplicationBug(failure)) {
                    throw new AssertionError(
                            "a call has failed in a way that a retry does not cure. Correct the code, or"
                                    + " catch the exception if it is expected: " + failure,
                            thrown);
                }
                throw failure;
            }
        }
    }

    private static boolean isApplicationBug(WhorlException failure) {
        return failure instanceof PartialFailureException partial
                ? partial.failures().values().stream().anyMatch(ApplicationScenario::isApplicationBug)
                : APPLICATION_BUGS.contains(failure.getClass());
    }

    private static void requireOpen(BucketOperations whorl) {
        if (whorl instanceof EmbeddedNode node && node.isClosed()
                || whorl instanceof ConnectedClient client && client.isClosed()) {
            throw new IllegalStateException("the code under test has closed the node or client that it was given. The"
                    + " simulation owns it and uses it for further calls, so leave it open");
        }
    }
}
