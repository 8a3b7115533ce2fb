package io.whorl.core.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Durability;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.HintMessage;
import io.whorl.core.message.HintMessage.StoreHint;
import io.whorl.core.message.Message;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.meter.Counter;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the requests that a node serves as a fallback node. */
class HintServiceTest {
    private final TestWorld world = new TestWorld(8);
    private final FallbackCluster cluster = new FallbackCluster(world);

    @BeforeEach
    void start() {
        cluster.start(builder -> builder);
        world.isolate(cluster.target);
    }

    private void read(String key, boolean values, boolean strict) {
        ReplicaId id = cluster.replica(key);
        cluster.send(
                cluster.fallback,
                new ReplicaMessage.Read(
                        5, id, cluster.bucket.fingerprint(), WorldNode.bytes(key), values, strict, 1_000_000));
        world.run(10);
    }

    @Test
    void a_sloppy_read_returns_the_hints_and_claims_nothing_else() {
        String key = cluster.key("k");
        cluster.storeHint(key, 1);
        read(key, true, false);
        ReplicaMessage.ReadResponse answer =
                cluster.responses(ReplicaMessage.ReadResponse.class).get(0);
        assertThat(HintFixtures.values(answer.record())).containsExactly("v1");
        assertThat(answer.bases()).isEqualTo(DotSet.empty());

        read(key, false, false);
        assertThat(cluster.responses(ReplicaMessage.ReadResponse.class).get(1).record())
                .isEqualTo(answer.record().withheld());
        read(cluster.key("nothing"), true, false);
        assertThat(cluster.responses(ReplicaMessage.ReadResponse.class).get(2).record())
                .isEqualTo(Record.empty());
        assertThat(cluster.fallback.node.meters().get(Counter.HINT_READS)).isEqualTo(3);
    }

    @Test
    void rejects_the_read_of_a_coordinator_that_does_not_know_the_bucket_yet() {
        String key = cluster.key("k");
        Message read = new ReplicaMessage.Read(
                5, cluster.replica(key), cluster.bucket.fingerprint(), WorldNode.bytes(key), true, false, 1_000_000);
        long epochBeforeBucket = cluster.bucket.number() - 1;

        cluster.fallback.receive(
                cluster.coordinator, new Envelope(cluster.fallback.node.incarnation(), epochBeforeBucket, read));
        world.run(10);

        assertThat(cluster.rejections()).containsExactly(RejectionReason.NOT_A_HOLDER);
    }

    @Test
    void rejects_a_strict_read() {
        String key = cluster.key("k");
        cluster.storeHint(key, 1);
        read(key, true, true);
        assertThat(cluster.rejections()).containsExactly(RejectionReason.NOT_A_HOLDER);
    }

    @Test
    void rejects_a_request_for_a_different_or_unknown_bucket() {
        String key = cluster.key("k");
        ReplicaId id = cluster.replica(key);
        for (ReplicaId assumed : List.of(id, new ReplicaId(999, id.partition()))) {
            cluster.send(
                    cluster.fallback,
                    new StoreHint(
                            1,
                            assumed,
                            1,
                            cluster.target.id(),
                            WorldNode.bytes(key),
                            Record.empty(),
                            DotSet.empty(),
                            DotSet.empty(),
                            0,
                            false));
            world.run(10);
        }
        assertThat(cluster.rejections())
                .containsExactly(RejectionReason.BUCKET_MISMATCH, RejectionReason.UNKNOWN_BUCKET);
    }

    @Test
    void rejects_a_hint_for_the_fallback_itself() {
        String key = cluster.key("k");
        cluster.send(
                cluster.fallback,
                new StoreHint(
                        1,
                        cluster.replica(key),
                        cluster.bucket.fingerprint(),
                        cluster.fallback.id(),
                        WorldNode.bytes(key),
                        Record.empty(),
                        DotSet.empty(),
                        DotSet.empty(),
                        0,
                        false));
        world.run(10);
        assertThat(cluster.rejections()).containsExactly(RejectionReason.NOT_A_HOLDER);
    }

    @Test
    void rejects_a_hint_when_the_disk_is_full() {
        cluster.fallback.storage.full = true;
        cluster.storeHint("k", 1);
        assertThat(cluster.rejections()).containsExactly(RejectionReason.STORAGE_FULL);
    }

    @Test
    void a_hint_that_need_not_be_synced_at_once_is_synced_soon() {
        cluster.storeHint("k", 1);
        assertThat(cluster.responses(ReplicaMessage.Acknowledge.class)).hasSize(1);
        world.run(500);
        assertThat(cluster.fallback.storage.durable()).isEqualTo(cluster.fallback.storage.batches());
    }

    @Test
    void with_fsync_a_hint_is_acknowledged_once_it_is_durable() {
        TestWorld other = new TestWorld(9);
        FallbackCluster synced = new FallbackCluster(other);
        synced.start(
                builder -> builder,
                BucketOptions.builder().durability(Durability.FSYNC).build());
        other.isolate(synced.target);
        synced.fallback.storage.holdsSyncs = true;
        synced.storeHint("k", 1);
        assertThat(synced.responses(ReplicaMessage.Acknowledge.class)).isEmpty();
        synced.fallback.storage.holdsSyncs = false;
        synced.fallback.storage.finishSyncs();
        other.run(10);
        assertThat(synced.responses(ReplicaMessage.Acknowledge.class)).hasSize(1);
    }

    @Test
    void the_hint_of_a_synced_write_is_acknowledged_once_it_is_durable() {
        String key = cluster.key("k");
        Record value = HintFixtures.record(HintFixtures.dot(1), "v");
        cluster.fallback.storage.holdsSyncs = true;

        cluster.send(
                cluster.fallback,
                new HintMessage.StoreHint(
                        5,
                        cluster.replica(key),
                        cluster.bucket.fingerprint(),
                        cluster.target.id(),
                        WorldNode.bytes(key),
                        value,
                        DotSet.empty(),
                        value.siblingDots(),
                        0,
                        true));
        world.run(10);
        assertThat(cluster.responses(ReplicaMessage.Acknowledge.class)).isEmpty();

        cluster.fallback.storage.holdsSyncs = false;
        cluster.fallback.storage.finishSyncs();
        world.run(10);
        assertThat(cluster.responses(ReplicaMessage.Acknowledge.class)).hasSize(1);
    }
}
