package io.whorl.core.feature.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class CoordinatorRolesTest extends OnePartitionFixture {
    private CoordinatorRoles roles;
    private RequestParameters params;
    private boolean isAdmitted;

    @Test
    void the_first_replica_of_a_new_bucket_needs_no_claim_across_a_slow_link() {
        startWithDistantPeer();
        submit();

        assertThat(isAdmitted).isTrue();
    }

    @Test
    void the_first_replica_needs_a_claim_once_it_has_declared_the_role_vacant() {
        startWithDistantPeer();
        roles.declareVacancies(partition -> true);

        assertAdmittedAfterClaim();
    }

    @Test
    void the_first_replica_needs_a_claim_once_a_peer_has_been_away() {
        startWithDistantPeer();
        roles.onArrived(nodes.get(1).id());

        assertAdmittedAfterClaim();
    }

    @Test
    void a_node_does_not_resign_while_it_has_an_admitted_write() {
        startWithDistantPeer();
        submit();

        assertThat(roles.resign()).isFalse();
    }

    @Test
    void a_vacancy_ends_with_the_connection() {
        start(2, BucketOptions.defaults());
        WorldNode leader = nodes.get(0);
        call(leader, new KeyRequest.WriteRequest(KEY, Mutation.deleteIfUnchanged(NO_DOTS, NO_DOTS)), 0);
        use(nodes.get(1));
        roles.onVacancies(
                leader.node.incarnation(),
                new Vacancies.VacancyNotice(Long.MAX_VALUE, shard(leader).epoch(), BitSet.valueOf(new long[] {1})),
                partition -> true);
        assertThat(roles.mayBeWith(leader.id(), params, world.now() + 1)).isFalse();

        roles.onDisconnected(leader.node.incarnation());

        assertThat(roles.mayBeWith(leader.id(), params, world.now() + 1)).isTrue();
    }

    private void startWithDistantPeer() {
        zones = 2;
        world.delays = message -> 50 * TestWorld.MILLISECOND;
        start(2);
        world.run(20_000);
        bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(1_000);
        use(node(shard(nodes.get(0))
                .slots(replicaId(), bucket)
                .updateCoordinators()
                .get(0)));
    }

    private void use(WorldNode node) {
        roles = node.node.shards().owning(0).roles();
        params = RequestParameters.ofReplicas(replicaId(), bucket, KEY, 2, world.now() + WorldNode.TIMEOUT);
    }

    private void submit() {
        roles.submit(params, new RecordingCallback<>(), write -> isAdmitted = true);
    }

    private void assertAdmittedAfterClaim() {
        submit();
        assertThat(isAdmitted).isFalse();
        world.until(() -> isAdmitted);
    }
}
