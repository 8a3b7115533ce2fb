package io.whorl.core.coordinate.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.ForwardOrigin;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.feature.scan.QuorumScan;
import io.whorl.core.feature.scan.QuorumScan.ScanRange;
import io.whorl.core.message.CrossZoneMessage.ZoneRead;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.ScanMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.Record;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuorumReadTest extends OnePartitionFixture {
    @BeforeEach
    void begin() {
        start(4, BucketOptions.defaults());
        nodes.get(0).put(bucket, "k", "v");
        world.run(10);
        deliverOnly(ReplicaMessage.Read.class, ReplicaMessage.ReadResponse.class);
    }

    @Test
    void a_delete_that_only_the_coordinator_has_hides_the_value() {
        replica(nodes.get(0)).write(KEY, Mutation.delete(), 1);

        assertThat(nodes.get(0).values(bucket, "k", 3)).isEmpty();
    }

    @Test
    void responses_from_before_a_slot_change_do_not_count() {
        world.holds = message -> message.is(ReplicaMessage.ReadResponse.class);
        RecordingCallback<ReadResult> read = nodes.get(1).read(bucket, "k", 3);
        world.until(() -> world.held.size() == 2);
        beginLeave();
        nodes.forEach(this::inform);
        world.release();
        world.run(5);
        assertThat(read.isDone()).isFalse();

        world.release();
        world.run(5);
        assertThat(read.result.siblings()).hasSize(1);
    }

    @Test
    void a_read_on_behalf_of_the_node_itself_accepts_neither_fallbacks_nor_a_lower_quorum() {
        RequestParameters params = RequestParameters.ofReplicas(replicaId(), bucket, KEY, 2, WorldNode.TIMEOUT);

        assertThat(params.strict()).isTrue();
        assertThat(params.allowsSingleReplica()).isFalse();
    }

    @Test
    void a_scan_does_not_count_its_own_replica_while_that_is_behind() {
        replica(nodes.get(0)).markBehind("it was rebuilt");
        world.isolate(nodes.get(0));

        assertThat(call(nodes.get(0), scan(), 1).failure).isNotNull();
    }

    @Test
    void a_scan_that_spans_a_retirement_is_repeated() {
        freeze();
        nodes.forEach(this::inform);
        deliverOnly(ScanMessage.class);
        world.holds = message -> message.is(ScanMessage.ScanKeys.class);
        RecordingCallback<QuorumScan.ScanResult> page = new RecordingCallback<>();
        nodes.get(0).node.submit(bucket, scan(), CoordinatorOptions.of(3, WorldNode.TIMEOUT), page);
        world.run(0);
        apply(new ClusterChange.RetireIncarnations(state.epoch()));
        nodes.forEach(this::inform);
        world.holds = message -> false;
        world.release();
        world.until(page::isDone);

        assertThat(page.result.keysWithValue()).isOne();
        assertThat(sent(ScanMessage.ScanKeys.class)).hasSize(4);
    }

    @Test
    void pages_from_before_a_slot_change_do_not_count() {
        RecordingCallback<QuorumScan.ScanResult> page = scanWithoutResponseFrom(nodes.get(2));
        world.holds = message -> message.is(ScanMessage.class) && message.from() == nodes.get(0);

        beginLeave();
        nodes.forEach(this::inform);
        world.run(5);
        assertThat(page.isDone()).isFalse();

        world.release();
        world.run(5);
        assertThat(page.result.keysWithValue()).isOne();
    }

    @Test
    void a_lost_connection_does_not_lower_the_quorum_of_a_scan() {
        RecordingCallback<QuorumScan.ScanResult> page = scanWithoutResponseFrom(nodes.get(2));

        nodes.get(2).kill();
        world.until(page::isDone);

        assertThat(page.failure.kind()).isEqualTo(FailureType.REPLICAS_FAILED);
    }

    @Test
    void a_former_replica_does_not_answer_a_read_of_one_replica() {
        assertThat(nodes.get(0).values(bucket, "k", 1)).containsExactly("v");
        beginLeave();
        finishMove();
        nodes.forEach(this::inform);

        nodes.subList(1, 4).forEach(node -> replica(node).write(KEY, Mutation.delete(), 1));

        assertThat(nodes.get(0).values(bucket, "k", 1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_read_that_overlaps_a_freeze_repairs_nothing(boolean beginsFrozen) {
        WorldNode coordinator = nodes.get(0);
        replica(coordinator).write(KEY, PUT, 1);
        if (beginsFrozen) {
            freeze();
            nodes.forEach(this::inform);
        }
        world.sent.clear();
        RecordingCallback<ReadResult> read = coordinator.read(bucket, "k", 3);
        world.run(0);

        if (beginsFrozen) {
            apply(new ClusterChange.LiftFreeze(state.epoch()));
        } else {
            freeze();
        }
        nodes.forEach(this::inform);
        world.until(read::isDone);

        assertThat(read.failure).isNull();
        assertThat(sent(ReplicaMessage.Replicate.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_read_of_another_zone_counts_only_in_its_epoch_and_not_for_the_coordinator(boolean isOutdated) {
        WorldNode writer = nodes.get(isOutdated ? 1 : 0);
        Record before = replica(writer).current(KEY);
        replica(writer).write(KEY, Mutation.delete(), 1);
        ZoneRead earlier = new ZoneRead(shard(writer).epoch() - (isOutdated ? 1 : 0), 0, List.of(writer.id()), before);
        RequestParameters params = RequestParameters.ofReplicas(
                        replicaId(), bucket, KEY, 3, world.now() + WorldNode.TIMEOUT)
                .withOrigin(new ForwardOrigin(nodes.get(3).id(), 1, 1, earlier, 0));
        RecordingCallback<Record> read = new RecordingCallback<>();

        QuorumGet.readRecord(shard(nodes.get(0)), params, read);
        world.until(read::isDone);

        assertThat(read.result.siblings()).isEmpty();
    }

    private RecordingCallback<QuorumScan.ScanResult> scanWithoutResponseFrom(WorldNode silent) {
        deliverOnly(ScanMessage.class);
        world.holds = message -> message.is(ScanMessage.class) && message.from() == silent;
        RecordingCallback<QuorumScan.ScanResult> page = new RecordingCallback<>();
        nodes.get(1).node.submit(bucket, scan(), CoordinatorOptions.of(3, WorldNode.TIMEOUT), page);
        world.run(5);
        return page;
    }

    private static KeyRequest.ScanRequest scan() {
        return new KeyRequest.ScanRequest(0, ScanRange.of(List.of(KEY)));
    }
}
