package io.whorl.testkit.simulation.product;

import io.whorl.BucketOperations;
import io.whorl.api.StartFailedException;
import io.whorl.api.WhorlException;
import io.whorl.internal.node.EmbeddedNode;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Threads that run the same program, each in the process of a node or on a client machine of its own. A caller dies
 * with its process, and starts again with the next one.
 */
public final class Callers {
    /** The time after which a program that has failed is started again. */
    private static final long RETRY_NANOS = 200 * Kernel.MILLI;

    /** Where the callers run. */
    public enum Placement {
        NODES,
        CLIENTS,
        /** Each caller is on a node or on a client, as the seed decides. */
        ANYWHERE
    }

    /** The code of a caller. */
    public interface Program {
        /** Runs until the caller is stopping. After a {@link WhorlException}, the program is run again. */
        void run(Caller caller) throws InterruptedException;
    }

    private final World world;
    private final String name;
    private final Program program;
    private final SplitMixRandom random;
    /** The process of each thread that has started and not returned. */
    private final List<SimulatedPlatform> active = new ArrayList<>();

    private int starts;
    private boolean stopping;

    private Callers(World world, String name, Program program) {
        this.world = world;
        this.name = name;
        this.program = program;
        this.random = world.random("callers-" + name);
    }

    /** Starts callers. The name must be unique in the run. */
    public static Callers start(
            World world, SimulatedCluster cluster, String name, int count, Placement placement, Program program) {
        Callers callers = new Callers(world, name, program);
        for (int i = 0; i < count; i++) {
            boolean onNode =
                    placement == Placement.ANYWHERE ? callers.random.chance(0.5) : placement == Placement.NODES;
            if (onNode) {
                callers.startOnNode(cluster, i);
            } else {
                callers.startOnClient(cluster, i);
            }
        }
        return callers;
    }

    private void startOnNode(SimulatedCluster cluster, int index) {
        int host = random.pick(cluster.hosts()).index();
        cluster.runOnEveryStart(host, name + "-" + index, () -> {
            EmbeddedNode node = cluster.node(host);
            SimulatedPlatform platform = cluster.platform(host);
            run(index, platform, () -> {
                platform.join(node.ready().toCompletableFuture());
                return node;
            });
        });
    }

    private void startOnClient(SimulatedCluster cluster, int index) {
        Machine machine = world.newMachine();
        cluster.exposeToFaults(machine);
        machine.runOnEveryStart(
                name + "-" + index, () -> run(index, machine.platform(), () -> connect(machine, cluster)));
    }

    private static BucketOperations connect(Machine machine, SimulatedCluster cluster) {
        while (true) {
            try {
                return machine.connect(cluster);
            } catch (StartFailedException e) {
                // The start timeout has passed, so the next attempt needs no pause.
                continue;
            }
        }
    }

    private void run(int index, SimulatedPlatform platform, Supplier<BucketOperations> open)
            throws InterruptedException {
        if (stopping) {
            return;
        }
        Caller caller = new Caller(world, this, index, open.get(), platform, random.fork("start-" + starts++));
        active.add(platform);
        while (!stopping) {
            try {
                program.run(caller);
                break;
            } catch (WhorlException e) {
                world.count(false);
                platform.sleep(RETRY_NANOS);
            }
        }
        active.remove(platform);
    }

    boolean isStopping() {
        return stopping;
    }

    /** Asks the programs to return, and waits until those of living processes have. Nodes and clients stay open. */
    public void stop() throws InterruptedException {
        stopping = true;
        world.await(
                "the callers '" + name + "' have returned",
                () -> active.stream().noneMatch(SimulatedPlatform::isAlive));
    }
}
