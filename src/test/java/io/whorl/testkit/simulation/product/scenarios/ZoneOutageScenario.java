package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;

/**
 * The link between two zones is cut for much longer than {@code removeAfter}, while both write. No member may be removed,
 * and no write lost. Then one zone is lost for good, and an operator removes it, whether or not the other has the voters.
 */
public final class ZoneOutageScenario implements Scenario {
    private static final Duration REMOVE_AFTER = Duration.ofSeconds(15);
    private static final Duration OUTAGE = Duration.ofSeconds(90);
    private static final int NODES = 7;
    private static final int KEYS = 16;

    private World world;
    private SimulatedCluster cluster;

    @Override
    public String name() {
        return "zone-outage";
    }

    @Override
    public void run(World world) throws InterruptedException {
        this.world = world;
        SplitMixRandom random = world.random("zones");
        cluster = world.cluster("simulated")
                .nodes(NODES)
                .options(ZoneOutageScenario::withZone)
                .without(EnumSet.allOf(FaultClass.class))
                .start();
        int replicas = 4 + 2 * random.below(2);
        cluster.anyNode()
                .defineBucket(
                        "orders",
                        BucketOptions.builder()
                                .replicas(replicas)
                                .readQuorum(2)
                                .writeQuorum(2)
                                .build());
        cluster.settle();
        checkPlacement(replicas);

        cluster.network().cut(hostsOf(0), hostsOf(1));
        cluster.network().cut(hostsOf(1), hostsOf(0));
        world.sleep(OUTAGE);
        if (state().members().stream()
                        .filter(member -> member.status() == Member.MembershipStatus.ACTIVE)
                        .count()
                < NODES) {
            world.fail(Checker.LIVING_MEMBER_REMOVED, "after the cut, the members are " + state().members());
        }
        for (int key = 0; key < KEYS; key++) {
            orders(key % NODES).put("key-" + key, "value");
            world.count(true);
        }
        cluster.network().heal();
        cluster.settle();

        int lost = random.below(2);
        int survivor = 1 - lost;
        for (SimulatedHost host : hostsOf(lost)) {
            host.permitLeaving();
            host.destroy();
        }
        world.sleep(OUTAGE);
        cluster.node(survivor).removeZone(zone(lost));
        cluster.settle();
        for (int key = 0; key < KEYS; key++) {
            if (!orders(survivor).strict().containsKey("key-" + key)) {
                world.fail(Checker.LOST_WRITE, "key-" + key + " is missing after the removal of " + zone(lost));
            }
        }
    }

    private static String zone(int hostIndex) {
        return "zone-" + hostIndex % 2;
    }

    private static Config withZone(Config config) {
        for (int index = 0; index < NODES; index++) {
            if (config.find(NodeOptions.ADVERTISE)
                    .filter(SimulatedHost.address(index)::equals)
                    .isPresent()) {
                return config.with(NodeOptions.ZONE, zone(index)).with(NodeOptions.REMOVE_AFTER, REMOVE_AFTER);
            }
        }
        return config;
    }

    private List<SimulatedHost> hostsOf(int zone) {
        return cluster.hosts().stream().filter(host -> host.index() % 2 == zone).toList();
    }

    private ClusterState state() {
        return cluster.registry().newestState().orElseThrow();
    }

    private Bucket<String, String> orders(int hostIndex) {
        return cluster.node(hostIndex).bucket("orders", Codec.utf8(), Codec.utf8());
    }

    private void checkPlacement(int replicas) {
        ClusterState state = state();
        for (int partition = 0; partition < state.ring().partitions(); partition++) {
            List<String> zones = state.ring().primaries(partition, replicas).stream()
                    .map(state::zoneOf)
                    .toList();
            if (2 * zones.stream().filter(zone(0)::equals).count() != replicas) {
                world.fail(Checker.UNEVEN_PLACEMENT, "partition " + partition + " has its replicas in " + zones);
            }
        }
    }
}
