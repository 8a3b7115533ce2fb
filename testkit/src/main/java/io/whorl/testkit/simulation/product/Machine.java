package io.whorl.testkit.simulation.product;

import io.whorl.core.config.Config;
import io.whorl.core.spi.RandomSource;
import io.whorl.core.spi.Transport;
import io.whorl.internal.client.ClientEnvironment;
import io.whorl.internal.client.ConnectedClient;
import io.whorl.internal.lane.LaneGroup;
import io.whorl.internal.platform.Platform;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SimulatedMachine;
import io.whorl.testkit.simulation.world.SimulatedNetwork;
import io.whorl.testkit.simulation.world.SimulatedRandom;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The machine of an application that reaches its clusters through real clients. */
public final class Machine {
    private final World world;
    private final SimulatedMachine machine;
    private final SplitMixRandom random;
    private final List<Runnable> restartListeners = new ArrayList<>();
    private SimulatedPlatform platform;
    private int clientCount;

    Machine(World world, int index) {
        this.world = world;
        this.random = world.random("machine-" + index);
        this.machine = new SimulatedMachine(world.kernel(), world.violations(), index, random);
        startIfDown();
    }

    /** Returns the machine as a host, for its clock and for the network's faults. */
    public SimulatedHost host() {
        return machine.host();
    }

    /** Returns the platform of the current process, or of the last one if the machine is down. */
    public SimulatedPlatform platform() {
        return platform;
    }

    public boolean isRunning() {
        return machine.isRunning();
    }

    /** Kills the process, if there is one. Its threads stop where they are. */
    public void crash(boolean losesPower) {
        if (isRunning()) {
            machine.crash(losesPower);
        }
    }

    public void startIfDown() {
        if (!isRunning()) {
            platform = world.platformOf(machine.start());
            restartListeners.forEach(Runnable::run);
        }
    }

    /** Runs a program on a thread of the current process, and of every later one. */
    public void runOnEveryStart(String name, World.Task program) {
        restartListeners.add(() -> world.spawn(platform, name, program));
        if (isRunning()) {
            world.spawn(platform, name, program);
        }
    }

    /** Stops all threads of the process for a while. */
    public void pause(Duration time) {
        host().pauseUntil(world.now() + time.toNanos());
    }

    /** Connects a client, as {@code connect()} of the builder does. A machine has one open client per cluster. */
    public ConnectedClient connect(SimulatedCluster cluster) {
        return connect(cluster, UnaryOperator.identity());
    }

    /** Like {@link #connect(SimulatedCluster)}, with changed options. */
    public ConnectedClient connect(SimulatedCluster cluster, UnaryOperator<Config> options) {
        return ConnectedClient.open(
                options.apply(cluster.clientConfig()),
                new SimulatedClientEnvironment(cluster.network(), random.fork("client-" + clientCount++)));
    }

    @Override
    public String toString() {
        return "machine " + host().index();
    }

    private final class SimulatedClientEnvironment implements ClientEnvironment {
        private final Platform processPlatform = platform;
        private final SimulatedNetwork network;
        private final SplitMixRandom clientRandom;

        SimulatedClientEnvironment(SimulatedNetwork network, SplitMixRandom clientRandom) {
            this.network = network;
            this.clientRandom = clientRandom;
        }

        @Override
        public Platform platform() {
            return processPlatform;
        }

        @Override
        public RandomSource random() {
            return new SimulatedRandom(clientRandom.fork("ids"));
        }

        @Override
        public Transport transport(ThreadFactory threads) {
            return machine.newTransport(network, clientRandom.fork("transport"));
        }

        @Override
        public LaneGroup lanes(ThreadFactory threads, Consumer<Throwable> failures) {
            return machine.newLanes(clientRandom.fork("lane"));
        }
    }
}
