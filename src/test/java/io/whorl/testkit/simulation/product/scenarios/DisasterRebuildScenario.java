package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.WhorlClient;
import io.whorl.api.BucketMismatchException;
import io.whorl.api.WhorlException;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.product.Machine;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedDisk.SimulatedDiskImage;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * An operator replaces buckets and whole clusters while clients keep using their handles. Some clients are paused or cut
 * off at the time, and notice nothing. No handle may ever reach a bucket other than the one for which it was opened.
 *
 * <p>After each disaster the operator creates the missing buckets in a random order, so that their numbers are reused,
 * and further clients connect. The last disaster happens during random faults.
 */
public final class DisasterRebuildScenario implements Scenario {
    private static final Set<FaultClass> MOVING_FAULTS =
            EnumSet.of(FaultClass.JOIN, FaultClass.LEAVE, FaultClass.WEIGHTS);
    private static final int CLIENTS_PER_CLUSTER = 2;
    private static final long MEAN_PAUSE_NANOS = 150 * Kernel.MILLI;
    private static final Duration CALM_PHASE = Duration.ofSeconds(8);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    private enum Disaster {
        /** A bucket is dropped, and created again. */
        DROP,
        /** All disks are lost, and the nodes bootstrap a new cluster at the same addresses. */
        EMPTY_CLUSTER,
        /** The nodes start empty by mistake, and later with their own disks. */
        EMPTY_CLUSTER_AND_RETURN,
        /** All nodes start from copies of their disks that were made before the cluster had buckets. */
        OLDER_COPIES
    }

    /** The disks of all nodes at one instant. */
    private record ClusterImage(int generation, List<SimulatedDiskImage> disks) {}

    /** An application that never reconnects, and never closes a handle. */
    private static final class Application {
        private final Machine machine;
        private final WhorlClient client;
        private final int generation;
        private final Map<String, DisasterHandle> handles = new LinkedHashMap<>();
        /** Whether the client knows cluster states that its cluster has lost. The manual says to replace it. */
        private boolean isAhead;

        Application(Machine machine, WhorlClient client, int generation) {
            this.machine = machine;
            this.client = client;
            this.generation = generation;
        }
    }

    private final List<Application> applications = new ArrayList<>();
    /** The tag of each bucket by name, as of the end of the last disaster. */
    private final Map<String, String> tags = new TreeMap<>();

    private World world;
    private SimulatedCluster cluster;
    private SplitMixRandom random;
    private WhorlClient operator;
    private ClusterImage withoutBuckets;
    private int bootstraps;
    /** The number of the bootstrap that formed the running cluster. */
    private int generation;
    /** Rises at the start and at the end of each disaster, so it is even while {@link #tags} is up to date. */
    private int period;

    private boolean stopping;

    @Override
    public String name() {
        return "rebuild";
    }

    @Override
    public void run(World world) throws InterruptedException {
        this.world = world;
        this.random = world.random("operator");
        this.cluster = world.cluster("simulated").without(MOVING_FAULTS).start();
        withoutBuckets = image();
        resumeService();
        for (int remaining = 1 + random.below(2); remaining > 0; remaining--) {
            cause(random.pick(List.of(Disaster.values())));
            checkBuckets();
        }

        CompletableFuture<Void> faults = world.spawn("faults", world::injectFaults);
        world.sleep(Duration.ofNanos(random.between(0, world.duration().toNanos() / 2)));
        cause(random.pick(List.of(Disaster.DROP, Disaster.EMPTY_CLUSTER)));
        world.home().platform().join(faults);
        stopping = true;
        cluster.settle();
        checkBuckets();
        applications.forEach(this::checkHandles);
    }

    // ---- the operator

    private void cause(Disaster disaster) throws InterruptedException {
        applications.forEach(this::maybeIsolate);
        period++;
        switch (disaster) {
            case DROP -> drop(random.pick(DisasterHandle.BUCKETS));
            case EMPTY_CLUSTER -> startEmpty();
            case EMPTY_CLUSTER_AND_RETURN -> {
                ClusterImage original = image();
                ClusterImage originalWithoutBuckets = withoutBuckets;
                startEmpty();
                resumeService();
                checkBuckets();
                period++;
                startFrom(original);
                withoutBuckets = originalWithoutBuckets;
            }
            case OLDER_COPIES -> {
                applications.forEach(old -> old.isAhead |= old.generation == generation);
                startFrom(withoutBuckets);
            }
        }
        resumeService();
    }

    private void maybeIsolate(Application application) {
        long nanos = random.between(Kernel.SECOND, 15 * Kernel.SECOND);
        List<SimulatedHost> client = List.of(application.machine.host());
        if (random.chance(0.2)) {
            application.machine.pause(Duration.ofNanos(nanos));
        } else if (random.chance(0.25)) {
            cluster.network().cut(client, cluster.hosts());
            cluster.network().cut(cluster.hosts(), client);
            world.kernel().after(nanos, () -> {
                cluster.network().restore(client, cluster.hosts());
                cluster.network().restore(cluster.hosts(), client);
            });
        }
    }

    private void drop(String name) throws InterruptedException {
        retry(() -> {
            if (operator.buckets().containsKey(name)) {
                operator.node(random.pick(operator.members()).nodeId()).dropBucket(name);
            }
        });
        world.await(
                "all nodes know of the drop",
                () -> cluster.hosts().stream()
                        .allMatch(host -> host.isReady()
                                && host.node()
                                        .state()
                                        .orElseThrow()
                                        .bucket(name)
                                        .isEmpty()));
    }

    private void startEmpty() throws InterruptedException {
        disconnectOperator();
        cluster.loseAllDisks();
        generation = ++bootstraps;
        startOneByOne();
        withoutBuckets = image();
    }

    private void startFrom(ClusterImage image) throws InterruptedException {
        disconnectOperator();
        for (SimulatedHost host : cluster.hosts()) {
            host.crash(false, random);
            host.disk().rollBack(image.disks().get(host.index()));
        }
        generation = image.generation();
        // No message outlives the time that it takes to copy the disks.
        world.sleep(Duration.ofSeconds(1));
        startOneByOne();
    }

    /** Leaves the clients time to find nodes that have no cluster yet. */
    private void startOneByOne() throws InterruptedException {
        for (SimulatedHost host : cluster.hosts()) {
            world.kernel().after(random.between(0, 10 * Kernel.SECOND), host::startIfDown);
        }
        cluster.awaitReady();
    }

    private ClusterImage image() {
        return new ClusterImage(
                generation,
                cluster.hosts().stream().map(host -> host.disk().image()).toList());
    }

    private void disconnectOperator() {
        operator.close();
        operator = null;
    }

    /** Creates the missing buckets, lets the applications open them, and leaves them some time to work. */
    private void resumeService() throws InterruptedException {
        if (operator == null) {
            retry(() -> operator = world.home().connect(cluster));
        }
        List<String> names = new ArrayList<>(DisasterHandle.BUCKETS);
        while (!names.isEmpty()) {
            String name = names.remove(random.below(names.size()));
            retry(() -> DisasterHandle.open(operator, name, ""));
        }
        cluster.awaitReady();
        for (BucketDefinition bucket :
                cluster.registry().newestState().orElseThrow().buckets()) {
            // Older copies that give a bucket the same number again have, to all appearances, only lost its contents.
            tags.put(bucket.name(), bucket.name() + " " + bucket.number() + " of cluster " + generation);
        }
        period += period % 2;
        while (applications.stream().filter(this::isCurrent).count() < CLIENTS_PER_CLUSTER) {
            Machine machine = world.newMachine();
            retry(() -> applications.add(new Application(machine, machine.connect(cluster), generation)));
            Application started = applications.get(applications.size() - 1);
            world.spawn(machine.platform(), "application-" + applications.size(), () -> use(started));
        }
        for (Application application : applications) {
            if (isCurrent(application)) {
                openHandles(application);
            }
        }
        world.sleep(CALM_PHASE);
    }

    private boolean isCurrent(Application application) {
        return application.generation == generation && !application.isAhead;
    }

    private void openHandles(Application application) {
        World.Task open = () -> retry(() -> tags.forEach((name, tag) -> application.handles.computeIfAbsent(
                tag, absent -> DisasterHandle.open(application.client, name, tag))));
        world.home().platform().join(world.spawn(application.machine.platform(), "opener", open));
    }

    private void retry(Runnable action) throws InterruptedException {
        while (true) {
            try {
                action.run();
                return;
            } catch (WhorlException e) {
                world.sleep(RETRY_PAUSE);
            }
        }
    }

    // ---- the applications

    private void use(Application application) throws InterruptedException {
        SplitMixRandom choices = world.random("application-" + application.machine);
        while (!stopping) {
            if (!application.handles.isEmpty()) {
                call(application, choices.pick(List.copyOf(application.handles.values())), choices);
            }
            application.machine.platform().sleep(1 + choices.exponential(MEAN_PAUSE_NANOS));
        }
    }

    private void call(Application application, DisasterHandle handle, SplitMixRandom choices) {
        int startedIn = period;
        boolean succeeded = true;
        try {
            if (choices.chance(0.1)) {
                handle.checkKeys(world);
            } else {
                handle.write().run();
            }
        } catch (WhorlException e) {
            succeeded = false;
        } catch (IllegalArgumentException e) {
            world.fail(Checker.WRONG_BUCKET, "a call on " + handle.tag() + " reached another kind of bucket: " + e);
        }
        if (period != startedIn || period % 2 != 0) {
            return;
        }
        if (tags.containsValue(handle.tag())) {
            world.count(succeeded);
        } else if (succeeded) {
            world.fail(
                    Checker.WRONG_BUCKET,
                    "a call of " + application.machine + " succeeded on " + handle.tag() + ", which does not exist");
        }
    }

    // ---- checks

    private void checkBuckets() throws InterruptedException {
        retry(() -> tags.forEach(
                (name, tag) -> DisasterHandle.open(operator, name, tag).checkKeys(world)));
    }

    /** Checks in the healthy cluster that each handle either works, or says that its bucket is gone. */
    private void checkHandles(Application application) {
        if (application.isAhead) {
            return;
        }
        for (DisasterHandle handle : application.handles.values()) {
            boolean exists = tags.containsValue(handle.tag());
            try {
                handle.write().run();
                if (!exists) {
                    world.fail(Checker.WRONG_BUCKET, "a write succeeded on " + handle.tag() + ", which does not exist");
                }
            } catch (WhorlException e) {
                if (exists || !(e instanceof BucketMismatchException)) {
                    world.fail(
                            exists ? Checker.UNAVAILABLE : Checker.WRONG_BUCKET,
                            "a write of " + application.machine + " to " + handle.tag()
                                    + (exists ? "" : ", which does not exist,") + " failed with " + e);
                }
            }
        }
    }
}
