package io.whorl.core.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Quorums;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.read.ReadAccess;
import io.whorl.core.feature.scan.QuorumScan.ScanRange;
import io.whorl.core.message.CrossZoneMessage.CrossZoneForward;
import io.whorl.core.message.CrossZoneMessage.DirectAcknowledge;
import io.whorl.core.message.Delivery;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.FollowMessage;
import io.whorl.core.message.FollowMessage.FollowQuery;
import io.whorl.core.message.HintMessage.StoreHint;
import io.whorl.core.message.IndexMessage;
import io.whorl.core.message.Message;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.message.OrderMessage.Claim;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.ScanMessage;
import io.whorl.core.message.value.CandidateRange;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.node.request.KeyRequest;
import io.whorl.core.replica.Replica;
import io.whorl.core.spi.Space;
import io.whorl.core.store.LockFreeReader;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a replica rejects or delays the requests of its peers. */
class ReplicaAccessTest extends OnePartitionFixture {
    private WorldNode owner;

    @BeforeEach
    void begin() {
        start(4, BucketOptions.defaults());
        owner = nodes.get(0);
        deliverOnly();
    }

    private Message read(boolean strict) {
        return new ReplicaMessage.Read(1, replicaId(), bucket.fingerprint(), KEY, true, strict, WorldNode.TIMEOUT);
    }

    /** Returns the request that the coordinator of a scan sends. */
    private Message scan() {
        nodes.get(1)
                .node
                .submit(
                        bucket,
                        new KeyRequest.ScanRequest(0, ScanRange.of(List.of(KEY))),
                        CoordinatorOptions.of(3, WorldNode.TIMEOUT),
                        new RecordingCallback<>());
        world.run(0);
        return sent(ScanMessage.ScanKeys.class).get(0);
    }

    private ReplicaMessage.Forward forward(Mutation write, int quorum) {
        return new ReplicaMessage.Forward(
                1L << 62, replicaId(), bucket.fingerprint(), KEY, write, quorum, true, WorldNode.TIMEOUT, 0, 1, false);
    }

    private void assertRejects(WorldNode node, Message request, RejectionReason reason) {
        assertThat(send(node, request))
                .anyMatch(response ->
                        response instanceof ReplicaMessage.RequestRejected rejection && rejection.reason() == reason);
    }

    private void salvage() {
        replica(owner).maintenance().onEntriesLost();
        while (!replica(owner).isReadable()) {
            replica(owner).maintenance().salvage(100);
        }
    }

    @Test
    void a_salvaged_replica_neither_answers_a_sloppy_read_nor_coordinates() {
        salvage();

        assertRejects(owner, read(false), RejectionReason.IN_DOUBT);
        assertRejects(owner, forward(PUT, 1), RejectionReason.IN_DOUBT);
        assertThat(ReadAccess.check(shard(owner), replicaId(), null, false, false, false))
                .isEqualTo(RejectionReason.IN_DOUBT);
    }

    @Test
    void a_replica_that_has_caught_up_only_with_its_zone_answers_no_strict_request_of_all_zones() {
        replica(owner).markBehind("it was rebuilt");
        replica(owner).markCaughtUpWithZone();
        nodes.get(1)
                .node
                .submit(
                        bucket,
                        new KeyRequest.ReadRequest(KEY),
                        new CoordinatorOptions(3, Optional.of(Quorums.STRICT), WorldNode.TIMEOUT),
                        new RecordingCallback<>());

        assertRejects(owner, scan(), RejectionReason.NOT_CAUGHT_UP);
        assertRejects(owner, sent(ReplicaMessage.Read.class).get(0), RejectionReason.NOT_CAUGHT_UP);
    }

    @Test
    void a_replica_that_falls_behind_again_serves_neither_local_nor_direct_strict_reads() {
        Replica replica = replica(owner);
        replica.write(KEY, PUT, 1);
        replica.markCaughtUpWithZone();
        replica.markBehind("it was rebuilt");

        assertThat(replica.servesStrictReads(true)).isFalse();
        assertThat(replica.store().lockFreeReader().read(KEY, true)).isNull();
    }

    @Test
    void a_stopped_replica_rejects_gets_scans_and_forwards() {
        nodes.get(1).read(bucket, "k", 3);
        Message scan = scan();
        beginLeave();
        inform(owner);
        send(owner, new MoveMessage.SeenSetsRequest(0, slotsEpoch(), true));

        assertRejects(owner, sent(ReplicaMessage.Read.class).get(0), RejectionReason.MOVING);
        assertRejects(owner, scan, RejectionReason.MOVING);
        assertRejects(owner, forward(PUT, 1), RejectionReason.MOVING);
    }

    @Test
    void a_replica_that_is_being_filled_rejects_a_scan() {
        Message scan = scan();
        beginLeave();
        inform(nodes.get(3));

        assertRejects(nodes.get(3), scan, RejectionReason.NOT_A_HOLDER);
    }

    @Test
    void a_node_that_resigns_coordinates_no_further_update() {
        owner.node.shards().owning(0).roles().resign();

        assertRejects(owner, forward(Mutation.update(KEY, NO_DOTS, NO_DOTS, 0), 1), RejectionReason.CLOSING);
    }

    @Test
    void a_shard_is_not_idle_while_it_coordinates_for_another_node() {
        Shard shard = owner.node.shards().owning(0);
        send(owner, forward(PUT, 3));
        assertThat(shard.isIdle()).isFalse();

        world.run(6_000);
        assertThat(shard.isIdle()).isTrue();
    }

    @Test
    void a_salvaged_replica_knows_that_it_has_lost_a_write_of_its_own() {
        replica(owner).write(KEY, PUT, 1);
        assertThat(replica(owner).hasSeenOwnWrites()).isTrue();
        owner.storage.entries(Space.RECORDS).clear();
        owner.storage.entries(Space.DOTS).clear();
        salvage();

        assertThat(replica(owner).hasSeenOwnWrites()).isFalse();
    }

    @Test
    void an_update_from_another_zone_needs_the_role() {
        send(owner, new CrossZoneForward(forward(Mutation.update(KEY, NO_DOTS, NO_DOTS, 0), 1), null, false));

        assertThat(sent(Claim.class)).isNotEmpty();
        assertThat(replica(owner).seen()).isEqualTo(NO_DOTS);
    }

    @Test
    void a_synced_write_from_another_zone_is_acknowledged_only_after_the_sync() {
        owner.storage.holdsSyncs = true;
        ReplicaMessage.Forward synced = new ReplicaMessage.Forward(
                1L << 62, replicaId(), bucket.fingerprint(), KEY, PUT, 2, true, WorldNode.TIMEOUT, 0, 1, true);
        send(owner, new CrossZoneForward(synced, null, false));
        assertThat(sent(DirectAcknowledge.class)).isEmpty();

        owner.storage.holdsSyncs = false;
        owner.storage.finishSyncs();
        world.run(10);
        assertThat(sent(DirectAcknowledge.class)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_replica_that_may_lack_writes_serves_neither_a_query_nor_a_follower(boolean isStopped) {
        if (isStopped) {
            beginLeave();
            inform(owner);
            send(owner, new MoveMessage.SeenSetsRequest(0, slotsEpoch(), true));
        } else {
            replica(owner).markBehind("it was rebuilt");
            replica(owner).markCaughtUpWithZone();
        }
        RejectionReason reason = isStopped ? RejectionReason.MOVING : RejectionReason.NOT_CAUGHT_UP;

        send(owner, new FollowMessage.Follow(1, replicaId(), bucket.fingerprint(), FollowQuery.SURVEY));
        send(
                owner,
                new IndexMessage.ScanIndex(
                        2,
                        bucket.number(),
                        bucket.fingerprint(),
                        IndexMessage.KEYS,
                        List.of(0),
                        new CandidateRange(KEY, null, false, 1),
                        WorldNode.TIMEOUT,
                        null,
                        false,
                        false));
        world.run(10);

        assertThat(sent(ReplicaMessage.RequestRejected.class)).anyMatch(rejection -> rejection.reason() == reason);
        assertThat(sent(IndexMessage.ScanIndexResponse.class)).anyMatch(response -> response.rejects(reason));
    }

    @Test
    void a_node_reports_a_write_that_no_peer_has() {
        replica(owner).write(KEY, PUT, 1);
        List<Boolean> reports = new ArrayList<>();

        owner.node.shards().findUnsharedWrites(reports::add);
        world.run(0);

        assertThat(reports).contains(true);
    }

    @Test
    void a_replica_rejects_a_request_for_another_definition_of_its_bucket() {
        assertRejects(
                owner,
                new ReplicaMessage.Read(1, replicaId(), bucket.fingerprint() + 1, KEY, true, true, WorldNode.TIMEOUT),
                RejectionReason.BUCKET_MISMATCH);
    }

    @Test
    void a_forward_that_was_rejected_for_overload_is_not_executed_when_it_arrives_again() {
        Delivery.DeliverySource sender =
                new Delivery.DeliverySource(nodes.get(1).id(), nodes.get(1).node.incarnation(), world.now());
        owner.node
                .shards()
                .owning(0)
                .inbox
                .reject(new Delivery(sender, new Envelope(0, state.epoch(), forward(PUT, 1))));
        world.run(0);
        assertThat(sent(ReplicaMessage.RequestRejected.class))
                .anyMatch(rejection -> rejection.reason() == RejectionReason.OVERLOADED);

        send(owner, forward(PUT, 1));

        assertThat(replica(owner).seen()).isEqualTo(NO_DOTS);
    }

    @Test
    void a_synced_write_asks_a_fallback_node_to_sync_its_hint() {
        nodes.get(2).kill();

        send(
                owner,
                new ReplicaMessage.Forward(
                        1L << 62,
                        replicaId(),
                        bucket.fingerprint(),
                        KEY,
                        PUT,
                        2,
                        false,
                        WorldNode.TIMEOUT,
                        0,
                        1,
                        true));

        assertThat(sent(StoreHint.class)).extracting(StoreHint::synced).containsExactly(true);
    }

    @Test
    void no_lock_free_read_is_served_while_a_group_commit_is_applied() {
        LockFreeReader reader = replica(owner).store().lockFreeReader();
        replica(owner).write(KEY, PUT, 1);
        List<Record> reads = new ArrayList<>();
        owner.storage.onApply = () -> reads.add(reader.read(KEY, false));

        send(owner, forward(PUT, 1));

        assertThat(reads).containsOnlyNulls();
        assertThat(reader.read(KEY, false)).isNotNull();
    }
}
