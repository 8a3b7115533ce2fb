package io.whorl.core.coordinate.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.coordinate.write.WriteForwarderTest;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Failure.GeneralFailure;
import io.whorl.core.node.shard.ReplicaSnapshot;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.TestWorld.SentMessage;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.Sibling;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which nodes a get asks, and which replicas it repairs. */
class QuorumGetTest {
    private final TestWorld world = new TestWorld(6);
    private List<WorldNode> nodes;
    private BucketDefinition bucket;

    @BeforeEach
    void startCluster() {
        nodes = world.cluster(3);
        bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(3_000);
    }

    @Test
    void only_one_replica_provides_values_while_all_replicas_agree() {
        nodes.get(0).put(bucket, "k", "v");
        world.run(100);
        int before = world.sent.size();
        assertThat(nodes.get(1).values(bucket, "k", 3)).containsExactly("v");
        assertThat(sentSince(before, ReplicaMessage.Read.class))
                .hasSize(2)
                .noneMatch(message -> ((ReplicaMessage.Read) message.envelope().message()).values());
        assertThat(sentSince(before, ReplicaMessage.ReadResponse.class))
                .allMatch(message -> values(message).stream().allMatch(Sibling::isWithheld));
    }

    @Test
    void each_replica_node_asks_the_same_peer_for_every_partition_and_is_asked_by_one_peer() {
        List<WorldNode> asked = new ArrayList<>();
        for (WorldNode reader : nodes) {
            Set<WorldNode> first = new HashSet<>();
            for (int i = 0; i < 30; i++) {
                int before = world.sent.size();
                reader.values(bucket, "k" + i, 2);
                first.add(sentSince(before, ReplicaMessage.Read.class).get(0).to());
            }
            assertThat(first).hasSize(1);
            asked.addAll(first);
        }
        assertThat(asked).containsExactlyInAnyOrderElementsOf(nodes);
    }

    @Test
    void values_are_fetched_where_the_dots_differ_and_the_replica_that_lacks_them_is_repaired() {
        world.loses = message -> message.to() == nodes.get(0) && message.is(ReplicaMessage.class);
        nodes.get(1).put(bucket, "k", "v");
        world.loses = message -> message.is(TransferMessage.Pull.class);
        assertThat(nodes.get(0).values(bucket, "k", 1)).isEmpty();
        assertThat(nodes.get(0).values(bucket, "k", 3)).containsExactly("v");
        assertThat(nodes.get(0).values(bucket, "k", 1)).containsExactly("v");
        int before = world.sent.size();
        assertThat(nodes.get(0).values(bucket, "k", 3)).containsExactly("v");
        world.run(100);
        assertThat(sentSince(before, ReplicaMessage.Replicate.class)).isEmpty();
    }

    @Test
    void a_stale_replica_on_another_node_receives_the_merged_record() {
        world.loses = message -> message.to() == nodes.get(2) && message.is(ReplicaMessage.class);
        nodes.get(0).put(bucket, "k", "v");
        world.loses = message -> message.is(TransferMessage.Pull.class);
        assertThat(nodes.get(0).values(bucket, "k", 3)).containsExactly("v");
        world.run(10);
        assertThat(nodes.get(2).values(bucket, "k", 1)).containsExactly("v");
        assertThat(nodes.get(2).delete(bucket, "k").failure).isNull();
        assertThat(nodes.get(0).values(bucket, "k", 3)).isEmpty();
    }

    @Test
    void read_repair_does_not_mark_writes_as_seen_whose_records_were_not_received() {
        world.loses = message -> message.to() == nodes.get(2) && message.is(ReplicaMessage.class);
        nodes.get(0).put(bucket, "k", "1");
        nodes.get(0).put(bucket, "k", "2");
        world.loses = message -> message.is(TransferMessage.Pull.class);
        nodes.get(0).values(bucket, "k", 3);
        world.run(10);
        ReplicaSnapshot repaired = nodes.get(2).replicas().stream()
                .filter(replica -> !replica.seen().isEmpty())
                .findFirst()
                .orElseThrow();
        assertThat(repaired.seen().size()).isEqualTo(1);
        world.loses = message -> false;
        world.run(5_000);
        assertThat(nodes.get(2).replicas().stream()
                        .mapToLong(replica -> replica.seen().size())
                        .sum())
                .isEqualTo(2);
    }

    @Test
    void values_are_fetched_from_another_replica_when_the_first_one_goes_down() {
        world.loses = message -> message.to() == nodes.get(0) && message.is(ReplicaMessage.class);
        nodes.get(1).put(bucket, "k", "v");
        world.loses = message -> message.is(TransferMessage.Pull.class);
        world.holds = message -> message.is(ReplicaMessage.Read.class)
                && ((ReplicaMessage.Read) message.envelope().message()).values();
        RecordingCallback<ReadResult> read = nodes.get(0).read(bucket, "k", 3);
        world.run(10);
        assertThat(world.held).hasSize(1);
        world.holds = message -> false;
        world.held.get(0).to().kill();
        world.run(10);
        assertThat(read.result.siblings()).hasSize(1);
    }

    @Test
    void a_read_starts_over_when_the_only_replica_that_reported_a_value_goes_down() {
        world.loses = message -> message.to() == nodes.get(0) && message.is(ReplicaMessage.class);
        nodes.get(1).put(bucket, "k", "v");
        world.loses = message -> message.is(TransferMessage.Pull.class);
        world.holds = message -> message.is(ReplicaMessage.Read.class)
                && ((ReplicaMessage.Read) message.envelope().message()).values();
        RecordingCallback<ReadResult> read = nodes.get(0).read(bucket, "k", 2);
        world.until(() -> !world.held.isEmpty());
        world.holds = message -> false;
        world.held.get(0).to().kill();
        world.until(read::isDone);
        assertThat(read.failure).isNull();
        assertThat(read.result.siblings()).hasSize(1);
    }

    @Test
    void a_read_fails_when_too_many_replicas_reject_it_and_times_out_when_they_are_silent() {
        nodes.get(0).put(bucket, "k", "v");
        world.run(100);
        world.loses = message -> message.is(ReplicaMessage.ReadResponse.class);
        RecordingCallback<ReadResult> silent = nodes.get(0).read(bucket, "k", 2);
        world.run(6_000);
        assertThat(silent.failure.kind()).isEqualTo(FailureType.TIMED_OUT);
        assertThat(silent.failure(GeneralFailure.class).responded()).isEqualTo(1);
        world.loses = message -> false;
        WriteForwarderTest.corruptRecords(nodes.get(1));
        WriteForwarderTest.corruptRecords(nodes.get(2));
        RecordingCallback<ReadResult> rejected = nodes.get(0).read(bucket, "k", 2);
        world.run(100);
        assertThat(rejected.failure.kind()).isEqualTo(FailureType.REPLICAS_FAILED);
        assertThat(rejected.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(rejected.failure.detail()).contains("IN_DOUBT");
    }

    @Test
    void a_quarantined_replica_is_bypassed_and_never_reports_a_key_as_absent() {
        for (WorldNode node : nodes) {
            assertThat(node.put(bucket, "k", "v").failure).isNull();
        }
        world.run(3_000);
        WriteForwarderTest.corruptRecords(nodes.get(0));
        for (WorldNode node : nodes) {
            assertThat(node.values(bucket, "k", 2)).as("read at %s", node).containsExactly("v");
        }
        RecordingCallback<ReadResult> all = nodes.get(0).read(bucket, "k", 3);
        world.run(10);
        assertThat(all.failure.kind()).isEqualTo(FailureType.QUORUM_UNAVAILABLE);
        RecordingCallback<WriteResult> put = nodes.get(0).put(bucket, "k", "w");
        assertThat(put.failure).isNull();
        assertThat(nodes.get(0).values(bucket, "k", 2)).containsExactly("w");
        assertThat(nodes.get(0).replicas())
                .filteredOn(ReplicaSnapshot::quarantined)
                .hasSize(1);
        assertThat(nodes.get(0).stopReason).isNull();
    }

    @Test
    void inspecting_an_unreadable_replica_reports_it_as_quarantined() {
        nodes.get(0).put(bucket, "k", "v");
        world.run(100);
        WriteForwarderTest.corruptRecords(nodes.get(1));
        assertThat(nodes.get(1).replicas())
                .filteredOn(ReplicaSnapshot::quarantined)
                .hasSize(1);
    }

    @Test
    void a_request_that_cannot_be_sent_does_not_lower_the_quorum() {
        nodes.get(0).cannotSendReads = true;

        RecordingCallback<ReadResult> read = nodes.get(0).read(bucket, "k", 2);
        world.until(read::isDone);

        assertThat(read.result).isNull();
        assertThat(read.failure.kind()).isEqualTo(FailureType.REPLICAS_FAILED);
    }

    private List<SentMessage> sentSince(int before, Class<?> kind) {
        return world.sent.subList(before, world.sent.size()).stream()
                .filter(message -> message.is(kind))
                .toList();
    }

    private static List<Sibling> values(SentMessage message) {
        return ((ReplicaMessage.ReadResponse) message.envelope().message())
                .record()
                .siblings();
    }
}
