package io.whorl.internal.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.WriteOptions;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.DataMessage;
import io.whorl.core.message.HintMessage;
import io.whorl.core.message.Message;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.node.Node;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.LossConsent;
import io.whorl.core.spi.StorageException;
import io.whorl.internal.lane.KernelLane;
import io.whorl.storage.damage.DamageMarker;
import io.whorl.storage.directory.DataDirectory;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first node of a simulated cluster is monitored. Its directory is real, but contains only marker files. */
class ReplacementMonitorTest {
    private static final Duration A_WHILE = Duration.ofSeconds(10);

    private final List<StorageException> stops = new ArrayList<>();

    @TempDir
    Path directory;

    private Path database;
    private SimulatedCluster cluster;
    private SelfReplacement replacement;
    private ReplacementMonitor monitor;
    private Node node;
    private Lane lane;

    @Test
    void deletes_an_empty_database_at_once_and_redundant_ones_except_the_last_after_the_rebuild() {
        VirtualTime.run(world -> {
            start(world, 3, BucketOptions.defaults());
            ClusterId own = state().id();
            Path needed = setAside(own);
            Path foreign = setAside(new ClusterId(1), ReplacementMarker.REDUNDANT);
            Path redundant = setAside(own, ReplacementMarker.REDUNDANT);
            setAside(own, ReplacementMarker.EMPTY);
            Path last = setAside(own, ReplacementMarker.REDUNDANT);

            monitor.start();
            world.sleep(A_WHILE);
            assertThat(replacement.setAside().databases()).containsExactly(needed, foreign, redundant, last);

            monitor.onRebuilt();
            world.sleep(A_WHILE);
            assertThat(replacement.setAside().databases()).containsExactly(needed, foreign, last);
            assertThat(redundant.getParent()).doesNotExist();
            assertThat(stops).isEmpty();
        });
    }

    @Test
    void deletes_no_database_while_the_cluster_reports_a_loss() {
        VirtualTime.run(world -> {
            start(world, 3, BucketOptions.builder().replicas(1).build());
            IntStream.range(0, 30).forEach(key -> values().put(key, 1));
            world.sleep(A_WHILE);
            String lost = cluster.node(2).nodeId();
            cluster.stop(2);
            world.sleep(A_WHILE);
            cluster.node(0).remove(lost);
            world.await(
                    "the loss is reported", () -> !node.monitor().dataLosses().isEmpty());
            setAside(state().id(), ReplacementMarker.REDUNDANT);
            setAside(state().id(), ReplacementMarker.REDUNDANT);

            monitor.onRebuilt();
            world.sleep(A_WHILE);

            assertThat(replacement.setAside().databases()).hasSize(2);
        });
    }

    @Test
    void a_database_is_not_redundant_unless_the_node_knows_that_its_removal_was_safe() {
        VirtualTime.run(world -> {
            start(world, 3, BucketOptions.defaults());

            monitor.onRemoved();

            assertThat(ReplacementMarker.REDUNDANT.isIn(database)).isFalse();
        });
    }

    @Test
    void a_member_can_replace_itself_only_until_it_has_a_last_copy() {
        VirtualTime.run(world -> {
            start(world, 3, BucketOptions.defaults());
            monitor.start();
            assertThat(RejoinNote.read(database).orElseThrow().peers()).hasSize(2);

            cluster.node(0)
                    .createBucket("single", BucketOptions.builder().replicas(1).build());
            monitor.onStopping(true);

            assertThat(RejoinNote.read(database)).isEmpty();
        });
    }

    @Test
    void a_damaged_node_does_not_stop_while_another_member_is_down() {
        VirtualTime.run(world -> {
            start(world, 3, BucketOptions.defaults());
            cluster.stop(2);
            world.sleep(A_WHILE);

            assertStopsOnlyAfter(world, cluster::startAll);
        });
    }

    @Test
    void a_damaged_node_does_not_stop_before_its_peers_have_reported_that_they_are_intact() {
        VirtualTime.run(world -> {
            start(world, 3, BucketOptions.defaults());
            drop(message -> message instanceof DataMessage.DataReport);

            assertStopsOnlyAfter(world, () -> drop(message -> false));
        });
    }

    @Test
    void a_damaged_node_does_not_stop_before_its_peers_have_its_writes() {
        VirtualTime.run(world -> {
            start(world, 3, BucketOptions.defaults());
            putOnFirstNodeAlone();

            assertStopsOnlyAfter(world, () -> drop(message -> false));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_next_start_replaces_the_database_only_if_a_peer_has_received_the_last_write(boolean isReceived) {
        VirtualTime.run(world -> {
            start(world, 3, BucketOptions.defaults());
            if (isReceived) {
                values().put(1, 1);
            } else {
                ReplacementMarker.HANDING_OVER.write(database);
                putOnFirstNodeAlone();
            }
            AtomicBoolean isClosed = new AtomicBoolean();

            new DamagedNodeStop(replacement, node, lane, A_WHILE, () -> isClosed.set(true)).begin();
            world.await("the node has closed", isClosed::get);

            assertThat(ReplacementMarker.HANDING_OVER.isIn(database)).isEqualTo(isReceived);
        });
    }

    @Test
    void a_close_by_the_application_lets_the_next_start_continue_the_handover() {
        VirtualTime.run(world -> {
            start(world, 1, BucketOptions.defaults());
            ReplacementMarker.HANDING_OVER.write(database);
            monitor.start();

            monitor.onStopping(false);
            assertThat(ReplacementMarker.HANDING_OVER.isIn(database)).isTrue();
            monitor.onStopping(true);
            assertThat(ReplacementMarker.HANDING_OVER.isIn(database)).isFalse();
        });
    }

    @Test
    void the_engine_has_the_consent_to_a_loss_only_while_it_asks_and_a_peer_responds() {
        VirtualTime.run(world -> {
            start(world, 2, BucketOptions.defaults());
            ReplicaId replica =
                    new ReplicaId(state().bucket("values").orElseThrow().number(), 0);
            RecordedConsent consent = new RecordedConsent();
            new LossConsentMonitor(consent, node.dataReports().newSurvey(), lane).start();
            world.sleep(A_WHILE);
            assertThat(consent.restorable).rejects(replica);

            consent.isWanted = true;
            world.sleep(A_WHILE);
            assertThat(consent.restorable).accepts(replica);

            cluster.stop(1);
            world.sleep(A_WHILE);
            assertThat(consent.restorable).rejects(replica);
        });
    }

    @Test
    void a_damaged_node_does_not_stop_before_it_has_handed_off_its_hints() {
        VirtualTime.run(world -> {
            start(world, 3, BucketOptions.builder().replicas(2).build());
            cluster.stop(2);
            IntStream.range(0, 20).forEach(key -> values().put(key, 1));
            drop(message -> message instanceof HintMessage.HandoffResponse);
            cluster.startAll();

            assertStopsOnlyAfter(world, () -> drop(message -> false));
        });
    }

    @Test
    void a_node_that_stops_deletes_no_database() {
        VirtualTime.run(world -> {
            start(world, 1, BucketOptions.defaults());
            Path empty = setAside(state().id(), ReplacementMarker.EMPTY);

            monitor.start();
            monitor.onStopping(true);
            world.sleep(A_WHILE);

            assertThat(empty).exists();
        });
    }

    @Test
    void a_rebuild_that_needs_space_deletes_no_database_of_another_cluster() {
        VirtualTime.run(world -> {
            start(world, 3, BucketOptions.defaults());
            Path foreign = setAside(new ClusterId(1));
            Path own = setAside(state().id());
            drop(message -> message instanceof MoveMessage);
            SimulatedHost host = cluster.hosts().get(2);
            cluster.stop(2);
            host.wipe(cluster.joiningConfig(2, cluster.hosts(), Optional.empty()));
            host.startIfDown();
            world.sleep(A_WHILE);
            host.disk().faults().fullUntil(Long.MAX_VALUE);
            IntStream.range(0, 10).forEach(key -> values().put(key, 1));

            new DamagedFileCleanup(replacement, host.node(), lane).start();
            world.await("a database is deleted", () -> Files.notExists(own));
            world.sleep(A_WHILE);

            assertThat(foreign).exists();
        });
    }

    private void start(World world, int nodes, BucketOptions options) throws InterruptedException {
        cluster = world.cluster("simulated")
                .nodes(nodes)
                .permitDataLoss()
                .options(config -> config.with(NodeOptions.ZONE, "").with(NodeOptions.PARTITIONS, 4))
                .start();
        cluster.node(0).createBucket("values", options);
        DataDirectory data = new DataDirectory(directory);
        data.prepare();
        database = data.database();
        assertThat(database.toFile().mkdir()).isTrue();
        node = cluster.node(0).protocol();
        lane = new KernelLane(world.kernel());
        replacement = new SelfReplacement(Config.DEFAULTS, directory);
        monitor = new ReplacementMonitor(replacement, node, LossConsent.NOT_NEEDED, lane, stops::add);
    }

    private void assertStopsOnlyAfter(World world, Runnable recovery) throws InterruptedException {
        new DamageMarker(database).write("000004.sst");
        monitor.start();
        world.sleep(A_WHILE);
        assertThat(stops).isEmpty();

        recovery.run();
        assertThat(world.holdsWithin(Duration.ofMinutes(2), () -> !stops.isEmpty()))
                .isTrue();
    }

    private void putOnFirstNodeAlone() {
        drop(message -> message.namedDots().stored());
        values().with(WriteOptions.quorum(1)).put(1, 1);
    }

    private void drop(Predicate<Message> messages) {
        cluster.network()
                .holdMessages((sender, message) ->
                        messages.test(message) ? Duration.ofHours(1).toNanos() : 0);
    }

    private Path setAside(ClusterId of, ReplacementMarker... markers) {
        Path aside = directory.resolve(
                "former-" + (replacement.setAside().databases().size() + 1) + "/rocks");
        assertThat(aside.toFile().mkdirs()).isTrue();
        new RejoinNote(of, "simulated", SimulatedHost.address(0), List.of()).write(aside);
        Stream.of(markers).forEach(marker -> marker.write(aside));
        return aside;
    }

    private Bucket<Integer, Integer> values() {
        return cluster.node(0).bucket("values", Codec.int32(), Codec.int32());
    }

    private ClusterState state() {
        return node.state().orElseThrow();
    }

    private static final class RecordedConsent implements LossConsent {
        private boolean isWanted;
        private Predicate<ReplicaId> restorable;

        @Override
        public boolean isWanted() {
            return isWanted;
        }

        @Override
        public void setRestorable(Predicate<ReplicaId> replicas) {
            restorable = replicas;
        }
    }
}
