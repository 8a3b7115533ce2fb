package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.faults.MemberFaults;
import io.whorl.testkit.simulation.product.Machine;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A simulated cluster whose zones are far apart, with a client in each zone. Host i is in zone i modulo their number. */
final class Regions {
    /** Much longer than all steps of a request within a zone, so that a duration shows the number of crossings. */
    static final long ROUND_TRIP_NANOS = 600 * Kernel.MILLI;

    private final int zones;
    private final SimulatedCluster cluster;
    private final List<Machine> machines = new ArrayList<>();
    private final List<BucketOperations> clients = new ArrayList<>();

    /** Starts the nodes and the clients. No member leaves, so every zone keeps its replicas. */
    Regions(World world, int zones, int nodes) throws InterruptedException {
        this.zones = zones;
        this.cluster = world.cluster("regions")
                .nodes(nodes)
                .options(config -> inZone(config, nodes + MemberFaults.SPARE_HOSTS))
                .without(EnumSet.of(FaultClass.LEAVE, FaultClass.ZONE_LOSS))
                .start();
        for (int zone = 0; zone < zones; zone++) {
            machines.add(world.newMachine());
        }
        for (int zone = 0; zone < zones; zone++) {
            String name = name(zone);
            clients.add(world.home().platform().join(connect(world, machines.get(zone), name)));
        }
    }

    /** Makes the links between the zones slow. */
    void separate() {
        for (int zone = 0; zone < zones; zone++) {
            cluster.network().slow(hostsIn(zone), hostsOutside(zone), ROUND_TRIP_NANOS / 2);
        }
    }

    private CompletableFuture<BucketOperations> connect(World world, Machine machine, String zone) {
        CompletableFuture<BucketOperations> client = new CompletableFuture<>();
        world.spawn(
                machine.platform(),
                "connect",
                () -> client.complete(machine.connect(cluster, config -> config.with(NodeOptions.ZONE, zone))));
        return client;
    }

    private Config inZone(Config config, int hosts) {
        return IntStream.range(0, hosts)
                .filter(host -> config.find(NodeOptions.ADVERTISE)
                        .filter(SimulatedHost.address(host)::equals)
                        .isPresent())
                .mapToObj(host -> config.with(NodeOptions.ZONE, name(host % zones))
                        .withNanos(NodeOptions.PROBE_INTERVAL, 4 * ROUND_TRIP_NANOS))
                .findFirst()
                .orElse(config);
    }

    static String name(int zone) {
        return "region-" + zone;
    }

    int zones() {
        return zones;
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    Machine machine(int zone) {
        return machines.get(zone);
    }

    BucketOperations client(int zone) {
        return clients.get(zone);
    }

    /** Returns the hosts in a zone that have a complete replica of a key. */
    List<SimulatedHost> replicasIn(int zone, String bucket, byte[] key) {
        return replicas(bucket, key).stream()
                .filter(host -> host.index() % zones == zone)
                .toList();
    }

    /** Returns the hosts that have a complete replica of a key, in order of preference. */
    List<SimulatedHost> replicas(String bucket, byte[] key) {
        ClusterState state = cluster.registry().newestState().orElseThrow();
        BucketDefinition definition = state.bucket(bucket).orElseThrow();
        int partition = KeyHash.partition(definition.hash(key), state.ring().partitions());
        return state.slots(definition, partition).readers().stream()
                .map(cluster.registry()::hostOf)
                .toList();
    }

    /** Returns a zone that lacks a majority of the voters. */
    int zoneWithFewestVoters() {
        ClusterState state = cluster.registry().newestState().orElseThrow();
        List<String> zonesOfVoters = state.voters().stream().map(state::zoneOf).toList();
        return IntStream.range(0, zones)
                .boxed()
                .min(Comparator.comparingInt(zone -> Collections.frequency(zonesOfVoters, name(zone))))
                .orElseThrow();
    }

    /** Starts a new node in a zone, and returns its host when the node has joined. */
    SimulatedHost join(World world, int zone) throws InterruptedException {
        SimulatedHost joiner = cluster.registry().unused().stream()
                .filter(host -> host.index() % zones == zone)
                .findFirst()
                .orElseThrow();
        joiner.putInService(cluster.joiningConfig(joiner.index(), cluster.hosts(), Optional.empty()));
        joiner.startIfDown();
        world.await("the node has joined", joiner::isReady);
        return joiner;
    }

    /** Loses the messages that copy replicas, so that no slot with data can finish its move. */
    void stallCopies() {
        cluster.network().conditions().lostMessages = (to, message) -> message instanceof RepairMessage
                || message instanceof TransferMessage.PullResponse
                || message instanceof TransferMessage.StreamResponse;
    }

    void resumeCopies() {
        cluster.network().conditions().lostMessages = (to, message) -> false;
    }

    /** Cuts a zone off from all others. Its connections stay open until their ends notice. */
    void cutOff(int zone) {
        cluster.network().cut(hostsIn(zone), hostsOutside(zone));
        cluster.network().cut(hostsOutside(zone), hostsIn(zone));
    }

    void reconnect(int zone) {
        cluster.network().restore(hostsIn(zone), hostsOutside(zone));
        cluster.network().restore(hostsOutside(zone), hostsIn(zone));
    }

    private List<SimulatedHost> hostsIn(int zone) {
        List<SimulatedHost> hosts = new ArrayList<>(cluster.registry().all());
        hosts.removeIf(host -> host.index() % zones != zone);
        hosts.add(machines.get(zone).host());
        return hosts;
    }

    private List<SimulatedHost> hostsOutside(int zone) {
        return IntStream.range(0, zones)
                .filter(other -> other != zone)
                .boxed()
                .flatMap(other -> hostsIn(other).stream())
                .toList();
    }
}
