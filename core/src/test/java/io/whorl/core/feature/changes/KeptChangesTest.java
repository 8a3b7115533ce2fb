package io.whorl.core.feature.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests what an absent follower finds after nodes were restarted and their actors retired. */
class KeptChangesTest extends FollowerFixture {
    private void start(BucketOptions.Builder options) {
        start(
                options.build(),
                config -> config.with(NodeOptions.RETIREMENT_THRESHOLD, 1)
                        .withNanos(NodeOptions.RETIREMENT_INTERVAL, 2_000 * TestWorld.MILLISECOND));
        a.put(bucket, "unchanged", "v");
        a.put(bucket, "deleted", "v");
        follow();
        follower.stop();
        map.delivered.clear();
        map.listings.clear();
    }

    private void deploy() {
        for (WorldNode node : List.of(a, b, c)) {
            node.kill();
            node.start();
            world.until(() -> node.ready);
        }
        world.run(10_000);
    }

    private long retirements() {
        return LongStream.rangeClosed(1, retired().latestNumber())
                .filter(retired()::hasRetirement)
                .count();
    }

    @Test
    void a_follower_gets_exactly_its_missed_changes_after_many_retirements_and_restarts() {
        start(BucketOptions.builder().keepChanges(Duration.ofDays(7)));
        a.delete(bucket, "deleted");
        for (int i = 0; i < 7; i++) {
            // The values need several responses.
            a.put(bucket, "k" + i, "x".repeat(200_000));
            deploy();
        }
        deploy();
        assertThat(retirements()).isEqualTo(7);

        resume();
        world.run(1_000);

        assertThat(map.listings).isEmpty();
        assertThat(map.delivered).hasSize(8).containsOnlyOnce("absent");
        assertThat(map.position.dots()).isEqualTo(a.replicas().get(0).seen());
    }

    @Test
    void kept_dots_leave_the_log_in_time_although_no_node_runs_for_the_whole_period() {
        start(BucketOptions.builder().keepChanges(Duration.ofSeconds(55)).build(), config -> config);
        a.put(bucket, "k", "v");
        for (int i = 0; i < 4; i++) {
            deploy();
        }
        assertThat(logged(b).size()).isEqualTo(1);

        for (int i = 0; i < 3; i++) {
            deploy();
        }

        assertThat(logged(b).size()).isZero();
    }

    @Test
    void a_follower_that_is_behind_a_retirement_and_the_log_has_a_gap_but_no_rollback() {
        start(BucketOptions.builder());
        a.delete(bucket, "deleted");
        deploy();
        deploy();
        assertThat(retirements()).isEqualTo(1);

        resume();
        world.run(1_000);

        assertThat(map.listings).containsExactly(ListingCause.GAP);
        assertThat(map.values).containsOnlyKeys("unchanged");
    }

    @Test
    void a_floor_with_a_lost_write_of_a_retired_actor_ends_in_a_rollback() {
        start(BucketOptions.builder().keepChanges(Duration.ofDays(7)));
        DotSet delivered = map.position.dots();
        map.position = new FollowPosition(
                delivered, delivered.add(new Dot(delivered.actors().get(0), 3)), true);
        deploy();

        resume();
        world.run(1_000);

        assertThat(map.listings).containsExactly(ListingCause.ROLLBACK);
    }

    @Test
    void an_unreadable_history_costs_only_a_rollback() {
        start(BucketOptions.builder().keepChanges(Duration.ofDays(7)));
        a.delete(bucket, "deleted");
        deploy();
        ReplicaId id = new ReplicaId(bucket.number(), 0);
        for (WorldNode node : List.of(a, b, c)) {
            node.storage.entries(Space.META).get(new ByteKey(ReplicaKeys.retirementHistory(id)))[1] ^= 1;
            node.storage.entries(Space.META).get(new ByteKey(ReplicaKeys.logAges(id)))[1] ^= 1;
        }
        deploy();

        resume();
        world.run(1_000);

        assertThat(map.listings).containsExactly(ListingCause.ROLLBACK);
        assertThat(map.values).containsOnlyKeys("unchanged");
    }

    @Test
    void a_bounded_bucket_keeps_its_changes_while_a_replica_node_is_down() {
        start(BucketOptions.builder().maxBytes(64L << 20).keepChanges(Duration.ofDays(7)));
        c.kill();
        a.delete(bucket, "deleted");
        for (int i = 0; i < 100; i++) {
            a.put(bucket, "busy", "v" + i);
        }
        world.run(30_000);

        resume();
        world.run(5_000);

        assertThat(map.listings).isEmpty();
        assertThat(map.delivered).containsOnly("absent", "v99");
    }
}
