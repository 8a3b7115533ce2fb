package io.whorl.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Lock;
import io.whorl.api.LockHeldException;
import io.whorl.api.ReadOptions;
import io.whorl.api.Registers;
import io.whorl.api.WriteOptions;
import io.whorl.support.Waits;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class AdvanceTest {
    private static final Duration LEASE = Duration.ofMinutes(10);

    @RegisterExtension
    static final TestCluster cluster = TestCluster.of(3);

    @BeforeAll
    static void create_bucket() {
        cluster.node(0)
                .createBucket(
                        "sessions",
                        BucketOptions.builder()
                                .expireAfter(Duration.ofMinutes(30))
                                .build());
    }

    private static Bucket<String, String> sessions(int node) {
        return cluster.node(node).bucket("sessions", Codec.utf8(), Codec.utf8());
    }

    @Test
    void expires_a_value() {
        Bucket<String, String> sessions = sessions(0);
        sessions.put("alice", "signed in");
        cluster.advance(Duration.ofMinutes(31));
        assertThat(sessions.get("alice")).isEmpty();
    }

    @Test
    void expires_a_register_in_a_cluster_that_has_just_started() {
        try (TestCluster fresh = TestCluster.start(3)) {
            Registers<String, String> tokens = fresh.node(0).registers("tokens", Codec.utf8(), Codec.utf8());
            tokens.expireAfter(Duration.ofHours(1)).putIfAbsent("alice", "signed in");
            fresh.advance(Duration.ofHours(2));
            assertThat(tokens.get("alice")).isEmpty();
        }
    }

    @Test
    void adds_up_and_applies_to_nodes_that_were_down_or_join_later() {
        sessions(0).put("alice", "signed in");
        cluster.awaitConvergence();
        cluster.crash(2);
        cluster.advance(Duration.ofMinutes(20));
        assertThat(sessions(1).get("alice")).isPresent();
        sessions(1).put("bob", "signed in");
        cluster.advance(Duration.ofMinutes(20));
        cluster.restart(2);
        int joined = cluster.join();
        for (int node : new int[] {0, 2, joined}) {
            assertThat(sessions(node).get("alice")).isEmpty();
            assertThat(sessions(node).get("bob")).isPresent();
        }
    }

    @Test
    void a_client_counts_an_expiry_from_the_advanced_time() {
        Bucket<String, String> sessions = cluster.client().bucket("sessions", Codec.utf8(), Codec.utf8());
        cluster.advance(Duration.ofDays(3));
        sessions.with(WriteOptions.defaults().expireAfter(Duration.ofMinutes(5)))
                .put("alice", "signed in");
        cluster.advance(Duration.ofMinutes(4));
        assertThat(sessions.get("alice")).isPresent();
        cluster.advance(Duration.ofMinutes(2));
        assertThat(sessions.get("alice")).isEmpty();
    }

    @Test
    void ends_the_lease_of_a_dead_owner() {
        long token = cluster.node(0)
                .locks("locks")
                .acquire("job", LEASE, Duration.ZERO)
                .token();
        cluster.crash(0);
        cluster.advance(LEASE.dividedBy(2));
        assertThatThrownBy(() -> cluster.node(1).locks("locks").acquire("job", LEASE, Duration.ZERO))
                .isInstanceOf(LockHeldException.class)
                .hasMessageContaining("is held by another owner");
        cluster.advance(LEASE);
        try (Lock next = cluster.node(1).locks("locks").acquire("job", LEASE, Duration.ZERO)) {
            assertThat(next.token()).isGreaterThan(token);
        }
    }

    @Test
    void live_owners_keep_their_locks() {
        try (Lock ofNode = cluster.node(0).locks("locks").acquire("a", LEASE, Duration.ZERO);
                Lock ofClient = cluster.client().locks("locks").acquire("b", LEASE, Duration.ZERO)) {
            cluster.advance(Duration.ofDays(1));
            assertThat(ofNode.isHeld()).isTrue();
            assertThat(ofClient.isHeld()).isTrue();
            for (String key : new String[] {"a", "b"}) {
                assertThatThrownBy(() -> cluster.node(1).locks("locks").acquire(key, LEASE, Duration.ZERO))
                        .isInstanceOf(LockHeldException.class)
                        .hasMessageContaining("is held by another owner");
            }
        }
    }

    @Test
    void an_isolated_owner_loses_its_lock_before_another_can_acquire_it() {
        Lock lock = cluster.node(0).locks("locks").acquire("job", LEASE, Duration.ZERO);
        cluster.isolate(0);
        // A replica that missed the write counts the lease from when it learns of it.
        assertThat(cluster.node(1).locks("locks").isLocked("job")).isTrue();
        cluster.advance(LEASE.dividedBy(2));
        assertThat(lock.isHeld()).isTrue();
        cluster.advance(LEASE);
        assertThat(lock.isHeld()).isFalse();
        assertThat(lock.lost()).succeedsWithin(Waits.LIMIT);
        try (Lock next = cluster.node(1).locks("locks").acquire("job", LEASE, Duration.ZERO)) {
            assertThat(next.token()).isGreaterThan(lock.token());
        }
    }

    @Test
    void a_reset_returns_to_the_present() {
        cluster.advance(Duration.ofDays(10));
        assertThat(cluster.node(1).clusterTime()).isAfter(Instant.now().plus(Duration.ofDays(9)));
        cluster.reset();
        assertThat(cluster.node(1).clusterTime()).isBefore(Instant.now().plus(Duration.ofDays(1)));
    }

    @Test
    void rejects_a_negative_or_excessive_time() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.advance(Duration.ofSeconds(-1)))
                .withMessageContaining("can only advance");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.advance(Duration.ofSeconds(Long.MAX_VALUE)))
                .withMessageContaining("at most 100 years");
    }

    @Test
    void connects_a_new_client_after_the_last_one_was_closed() {
        WhorlClient first = cluster.client();
        assertThat(cluster.client()).isSameAs(first);
        first.close();
        assertThat(cluster.client()).isNotSameAs(first);
        assertThat(cluster.client().buckets()).containsKey("sessions");
    }

    @Test
    void expires_a_value_on_a_node_that_cannot_learn_the_time_of_a_majority() {
        sessions(0).put("alice", "signed in");
        cluster.awaitConvergence();
        for (int node = 0; node < 3; node++) {
            cluster.stop(node);
        }
        cluster.restart(0);
        Bucket<String, String> local = sessions(0).with(ReadOptions.quorum(1));
        assertThat(local.get("alice")).isPresent();

        cluster.advance(Duration.ofMinutes(31));

        assertThat(local.get("alice")).isEmpty();
    }
}
