package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.WhorlException;
import io.whorl.core.message.AgreementMessage;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Holds moves in their last step, in which the old owner has stopped serving reads. Local calls must go on while the zone is
 * cut off, and must not use the old owner once a move has ended without its knowledge.
 */
final class LastStepCheck {
    /** Long enough for a wave of moves to begin, to copy its data, and to stop the old owners. */
    private static final Duration WAVE = Duration.ofSeconds(30);

    private final World world;
    private final Regions regions;
    private final SimulatedCluster cluster;
    private final String bucket;
    private final List<Bucket<String, String>> handles;

    LastStepCheck(World world, Regions regions, String bucket) {
        this.world = world;
        this.regions = regions;
        this.cluster = regions.cluster();
        this.bucket = bucket;
        this.handles = cluster.hosts().stream()
                .map(host -> cluster.node(host.index())
                        .bucket(bucket, Codec.utf8(), Codec.utf8())
                        .local())
                .toList();
    }

    /** Raises the weight of a zone's first node. No slot of the bucket moves if all nodes of the zone have a replica. */
    void run(int zone) throws InterruptedException {
        cluster.settle();
        cluster.network().conditions().lostMessages =
                (to, message) -> message instanceof MoveMessage.SeenSetsResponse response && response.stopped();
        while (!tryRaiseWeight(zone)) {
            world.sleep(Duration.ofSeconds(1));
        }
        world.sleep(WAVE);
        ClusterState state = newestState();
        BucketDefinition definition = state.bucket(bucket).orElseThrow();
        List<Move> moves = state.layout().moves().stream()
                .filter(move -> state.affectedBuckets(move).contains(definition))
                .filter(move -> move.outgoing().isPresent() && move.incoming().isPresent())
                .toList();

        regions.cutOff(zone);
        moves.forEach(move -> checkAvailable(move, keyIn(move.partition())));
        regions.reconnect(zone);

        Optional<Move> withinZone = moves.stream()
                .filter(move -> zoneOf(move.outgoing()) == zoneOf(move.incoming()))
                .findFirst();
        if (withinZone.isPresent()) {
            checkBypassed(withinZone.get(), keyIn(withinZone.get().partition()));
        }
        cluster.network().conditions().lostMessages = (to, message) -> false;
        cluster.settle();
    }

    private boolean tryRaiseWeight(int node) {
        try {
            cluster.node(node).reweigh(3);
            return true;
        } catch (WhorlException e) {
            world.count(false);
            return false;
        }
    }

    private void checkAvailable(Move move, String key) {
        int zone = zoneOf(move.outgoing());
        if (zone != zoneOf(move.incoming())
                && regions.replicasIn(zone, bucket, Codec.utf8().encode(key)).size() == 1) {
            return; // The zone loses its last replica.
        }
        for (int node = zone; node < handles.size(); node += regions.zones()) {
            Bucket<String, String> handle = handles.get(node);
            String subject = "in the last step of a move, local calls on node " + node;
            String value = "from " + node;
            long start = world.now();
            try {
                handle.put(key, value);
                handle.update(key, old -> old.orElse("nothing") + ", updated");
                Optional<String> read = handle.get(key);
                if (!read.equals(Optional.of(value + ", updated"))
                        || handle.scan().prefix(key).count() == 0) {
                    world.fail(Checker.STALE_READ, subject + " miss a write of '" + key + "', and read " + read);
                }
                world.count(true);
            } catch (WhorlException e) {
                world.fail(Checker.CROSSED_ZONES, subject + " fail without the other zones: " + e);
            }
            if (world.now() - start >= Regions.ROUND_TRIP_NANOS) {
                world.fail(Checker.CROSSED_ZONES, subject + " wait for another zone");
            }
        }
    }

    private void checkBypassed(Move move, String key) throws InterruptedException {
        SimulatedHost outgoing = hostOf(move.outgoing());
        SimulatedHost incoming = hostOf(move.incoming());
        cluster.network().conditions().lostMessages = (to, message) -> to.equals(outgoing)
                && (message instanceof ClusterMessage.StateUpdate || message instanceof AgreementMessage);
        world.await("the move has ended", () -> !newestState().layout().moves().contains(move));
        world.sleep(Duration.ofNanos(4 * Regions.ROUND_TRIP_NANOS));
        boolean isWritten = false;
        try {
            handles.get(incoming.index()).put(key, "after the move");
            isWritten = true;
            Optional<String> read = handles.get(outgoing.index()).get(key);
            if (!read.equals(Optional.of("after the move"))) {
                world.fail(Checker.STALE_READ, "after a move, a local read on its old owner returns " + read);
            }
        } catch (WhorlException e) {
            // The old owner cannot learn of the new slots, so only the calls that need that node may fail.
            ClusterState state = newestState();
            if (!isWritten
                    && !state.slots(state.bucket(bucket).orElseThrow(), move.partition())
                            .isWriter(outgoing.id())) {
                world.fail(Checker.UNAVAILABLE, "after a move, a local put on its new owner fails: " + e);
            }
            world.count(false);
        }
    }

    private ClusterState newestState() {
        return cluster.registry().newestState().orElseThrow();
    }

    private SimulatedHost hostOf(Optional<NodeId> owner) {
        return cluster.registry().hostOf(owner.orElseThrow());
    }

    private int zoneOf(Optional<NodeId> owner) {
        return hostOf(owner).index() % regions.zones();
    }

    private String keyIn(int partition) {
        ClusterState state = newestState();
        BucketDefinition definition = state.bucket(bucket).orElseThrow();
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "last step " + i)
                .filter(key -> partition
                        == KeyHash.partition(
                                definition.hash(Codec.utf8().encode(key)),
                                state.ring().partitions()))
                .findFirst()
                .orElseThrow();
    }
}
