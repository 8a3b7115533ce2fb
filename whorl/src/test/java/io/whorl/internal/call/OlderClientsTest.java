package io.whorl.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.IndexField;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.TransactionBucket;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.codec.ClusterStateCodec;
import io.whorl.core.version.ByteReader;
import io.whorl.internal.call.DataCall.CreateBucketCall;
import io.whorl.internal.call.NodeCall.ChangeBucketCall;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OlderClientsTest {
    private static final BucketOptions PLAIN = BucketOptions.defaults();
    private static final BucketOptions LIMITED = BucketOptions.builder()
            .maxBytes(1 << 20)
            .keepChanges(Duration.ofHours(1))
            .build();

    private static ClusterState state(BucketOptions options, int level) {
        return state(new BucketDefinition(1, "pages", options), level);
    }

    private static ClusterState state(BucketDefinition bucket, int level) {
        Member member = new Member(new NodeId(1), new Address("a", 1), "", 1, Member.MembershipStatus.ACTIVE);
        List<BucketDefinition> buckets = List.of(bucket);
        ClusterState first = ClusterState.bootstrap(new ClusterId(1), "shop", List.of(member), 8, buckets);
        return new ClusterState(
                first.id(),
                first.lineage(),
                first.name(),
                first.epoch(),
                first.members(),
                first.removed(),
                buckets,
                first.layout(),
                first.voters(),
                first.retirement(),
                level,
                0);
    }

    @Test
    void an_older_client_gets_the_state_in_its_own_format() {
        ClusterState state = state(LIMITED, ClusterLevel.CHANGES);
        assertThat(ClusterStateCodec.decode(ClusterStateCodec.encode(state))).isEqualTo(state);
        assertThat(OlderClients.translateResult(state, ClusterLevel.CHANGES)).isSameAs(state);
        assertThat(OlderClients.translateResult(state, ClusterLevel.JOURNAL))
                .isEqualTo(state(PLAIN, ClusterLevel.JOURNAL));
    }

    @Test
    void a_client_of_level_7_gets_all_bucket_options_from_a_cluster_of_level_8() {
        assertThat(OlderClients.translateResult(state(LIMITED, ClusterLevel.TRANSACTIONS), ClusterLevel.CHANGES))
                .isEqualTo(state(LIMITED, ClusterLevel.CHANGES));
    }

    @Test
    void a_client_of_level_8_finds_the_gate_for_its_backups_in_a_cluster_of_level_9() {
        BucketDefinition records = new BucketDefinition(
                1,
                TransactionBucket.NAME,
                BucketOptions.builder().linearizable().build());

        assertThat(OlderClients.translateResult(state(records, ClusterLevel.SPARE_GATES), ClusterLevel.TRANSACTIONS))
                .isEqualTo(state(records, ClusterLevel.TRANSACTIONS));
    }

    @Test
    void a_client_of_level_7_gets_no_indexes() {
        ClusterState indexed = state(PLAIN, ClusterLevel.INDEXES)
                .after(new ClusterChange.CreateIndex(1, IndexField.text("/title")))
                .state();
        assertThat(indexed.buckets().get(0).indexes()).hasSize(1);

        ClusterState translated = (ClusterState) OlderClients.translateResult(indexed, ClusterLevel.CHANGES);
        assertThat(translated.buckets())
                .isEqualTo(state(PLAIN, ClusterLevel.CHANGES).buckets());
    }

    @Test
    void an_older_client_keeps_the_options_that_it_does_not_know() {
        ChangeBucketCall change =
                new ChangeBucketCall("pages", PLAIN.toBuilder().replicas(5).build());
        assertThat(OlderClients.translateCall(change, ClusterLevel.JOURNAL, name -> Optional.of(LIMITED)))
                .isEqualTo(new ChangeBucketCall(
                        "pages", LIMITED.toBuilder().replicas(5).build()));
        assertThat(OlderClients.translateCall(change, ClusterLevel.CHANGES, name -> Optional.of(LIMITED)))
                .isSameAs(change);
        assertThat(OlderClients.translateCall(
                        new CreateBucketCall("pages", PLAIN), ClusterLevel.JOURNAL, name -> Optional.of(LIMITED)))
                .isEqualTo(new CreateBucketCall("pages", LIMITED));
    }

    @Test
    void a_call_with_options_of_level_7_has_a_name_that_an_older_member_does_not_know() {
        CallFormat format = new CallFormat();
        CreateBucketCall call = new CreateBucketCall("pages", LIMITED);
        assertThat(new ByteReader(format.encode(call)).text()).isEqualTo("CreateBucket@7");
        assertThat(format.decodeCall(format.encode(call))).contains(call);
        assertThat(new ByteReader(format.encode(new CreateBucketCall("pages", PLAIN))).text())
                .isEqualTo("CreateBucket");
    }
}
