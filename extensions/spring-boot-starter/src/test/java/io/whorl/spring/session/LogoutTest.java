package io.whorl.spring.session;

import static io.whorl.spring.session.TestSessions.TIMEOUT;
import static io.whorl.spring.session.TestSessions.lifetime;
import static io.whorl.spring.session.TestSessions.login;
import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.whorl.api.Codec;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a logout is final, regardless of the timeout and of requests in flight. */
class LogoutTest {
    private static final Duration MONTH = Duration.ofDays(30);

    @RegisterExtension
    static final TestCluster cluster = TestCluster.of(3);

    private WhorlSessionRepository local;
    private WhorlSessionRepository remote;

    @BeforeEach
    void open_sessions_on_two_nodes() {
        local = TestSessions.on(cluster.node(0));
        remote = TestSessions.on(cluster.node(1));
    }

    /** Asserts that the ids have no live sibling, so that the session cannot reappear when the end marker expires. */
    private void assertEnded(String... ids) {
        for (String id : ids) {
            assertThat(cluster.node(2)
                            .bucket("sessions", Codec.utf8(), new StoredSessionCodec())
                            .fetch(id)
                            .values())
                    .noneMatch(StoredSession::isLive);
            assertThat(local.findById(id)).isNull();
        }
    }

    private String changeId(WhorlSession session) {
        String id = session.changeSessionId();
        remote.save(session);
        return id;
    }

    @ParameterizedTest
    @ValueSource(longs = {1_800, 2_592_000, Integer.MAX_VALUE, Long.MAX_VALUE, -1})
    void a_request_in_flight_leaves_no_copy_of_the_session(long timeoutSeconds) {
        String id = login(local, "ann", TIMEOUT);
        WhorlSession inFlight = remote.findById(id);

        local.deleteById(id);
        inFlight.setMaxInactiveInterval(Duration.ofSeconds(timeoutSeconds));
        inFlight.setAttribute("cart", "book");
        remote.save(inFlight);

        assertEnded(id);
        assertThat(remote.findByPrincipalName("ann")).isEmpty();
    }

    @Test
    void the_end_marker_is_stored_for_longer_than_the_session() {
        String month = login(local, "ann", MONTH);
        String forever = login(local, "ann", Duration.ofSeconds(-1));
        remote.deleteById(month);
        remote.deleteById(forever);
        assertThat(lifetime(cluster.node(0), month))
                .isGreaterThan(MONTH.plusDays(3).plusHours(23));
        assertThat(lifetime(cluster.node(0), forever)).isGreaterThan(Duration.ofDays(36_000));
    }

    @Test
    void an_id_change_after_the_logout_has_no_effect() {
        String id = login(local, "ann", TIMEOUT);
        WhorlSession inFlight = remote.findById(id);

        local.deleteById(id);
        String next = changeId(inFlight);
        inFlight.setAttribute("cart", "book");
        remote.save(inFlight);

        assertEnded(id, next, changeId(inFlight));
        assertThat(remote.findByPrincipalName("ann")).isEmpty();
    }

    @Test
    void a_logout_under_an_old_id_ends_all_later_ids() {
        String id = login(local, "ann", TIMEOUT);
        String second = changeId(remote.findById(id));
        String third = changeId(remote.findById(second));
        local.deleteById(id);
        assertEnded(id, second, third);
    }

    @Test
    void a_logout_under_the_new_id_holds_for_requests_with_the_old_one() {
        String id = login(local, "ann", TIMEOUT);
        WhorlSession inFlight = remote.findById(id);
        String next = changeId(remote.findById(id));
        local.deleteById(next);
        assertEnded(id, next, changeId(inFlight));
    }

    @Test
    void a_logout_after_an_unsaved_change_of_id_ends_the_stored_session() {
        String id = login(local, "ann", TIMEOUT);
        WhorlSession session = local.findById(id);
        session.changeSessionId();
        local.deleteById(session.changeSessionId());
        assertEnded(id);
        local.save(session);
        assertEnded(session.getId());
    }

    @Test
    void a_session_that_is_deleted_before_its_first_save_is_never_stored() {
        WhorlSession session = local.createSession();
        local.deleteById(session.getId());
        local.save(session);
        assertEnded(session.getId());
    }

    @Test
    void two_concurrent_changes_of_id_are_both_valid_and_end_together() {
        String id = login(local, "ann", TIMEOUT);
        WhorlSession first = remote.findById(id);
        WhorlSession second = remote.findById(id);
        first.setAttribute("secret", "of the first");
        second.setAttribute("planted", "by the second");
        changeId(first);
        changeId(second);

        assertThat(local.findById(first.getId()).getAttributeNames())
                .contains("secret")
                .doesNotContain("planted");
        assertThat(local.findById(second.getId()).getAttributeNames())
                .contains("planted")
                .doesNotContain("secret");
        local.deleteById(second.getId());
        assertEnded(id, first.getId(), second.getId());
    }

    @Test
    void a_change_of_id_keeps_what_another_request_has_saved_meanwhile() {
        String id = login(local, "ann", TIMEOUT);
        WhorlSession changing = remote.findById(id);
        WhorlSession other = local.findById(id);
        other.setAttribute("cart", "book");
        local.save(other);
        assertThat(local.findById(changeId(changing)).<String>getAttribute("cart"))
                .isEqualTo("book");
    }

    /** On WebFlux, Spring Security logs out by removing the security context and changing the id. */
    @ParameterizedTest
    @ValueSource(strings = {"logout first", "logout last", "logout last without a new id", "logout under the new id"})
    void a_removed_attribute_does_not_return_under_another_id(String order) {
        String id = login(local, "ann", TIMEOUT);
        WhorlSession inFlight = remote.findById(id);
        WhorlSession logout =
                remote.findById(order.equals("logout under the new id") ? changeId(remote.findById(id)) : id);
        if (order.startsWith("logout last")) {
            changeId(inFlight);
        }
        logout.removeAttribute(PRINCIPAL_NAME_INDEX_NAME);
        if (!order.endsWith("without a new id")) {
            logout.changeSessionId();
        }
        remote.save(logout);
        if (!order.startsWith("logout last")) {
            changeId(inFlight);
        }
        assertThat(local.findById(inFlight.getId()).getAttributeNames()).isEmpty();
    }

    @Test
    void a_logout_wins_every_race() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(3);
        try {
            for (int round = 0; round < 60; round++) {
                String id = login(local, "racer", TIMEOUT);
                WhorlSession changing = remote.findById(id);
                WhorlSession lengthening = remote.findById(id);
                changing.changeSessionId();
                lengthening.setMaxInactiveInterval(MONTH);
                CyclicBarrier start = new CyclicBarrier(3);
                List<Runnable> requests = List.of(
                        () -> local.deleteById(id), () -> remote.save(changing), () -> remote.save(lengthening));
                for (Future<Object> done : requests.stream()
                        .map(request -> threads.submit(() -> {
                            start.await();
                            request.run();
                            return null;
                        }))
                        .toList()) {
                    done.get();
                }
                assertEnded(id, changing.getId());
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void a_request_that_outlasts_the_end_marker_writes_nothing() {
        StoredSession read = StoredSession.create(Instant.now(), MONTH);
        SessionChanges.SessionBaseline twoDaysAgo = new SessionChanges.SessionBaseline(
                "id",
                read,
                new AccessTimeStore.LastAccess(read.accessed(), Optional.empty()),
                Instant.now().minus(Duration.ofDays(2)));
        assertThat(new SessionChanges("id", read, Optional.of(twoDaysAgo), Instant.now()).applyTo(Optional.empty()))
                .isEmpty();
    }

    @Test
    void a_logout_outlives_what_the_other_side_of_a_network_partition_has_written() {
        try (TestCluster five = TestCluster.start(5)) {
            WhorlSessionRepository small = TestSessions.withReplicaOn(Set.of(0, 1), five, 0);
            WhorlSessionRepository large = TestSessions.on(five.node(4));
            String id = login(small, "ann", MONTH);
            five.awaitConvergence();
            WhorlSession inFlight = large.findById(id);
            assertThat(small.findById(id)).isNotNull();

            five.split(Set.of(0, 1), Set.of(2, 3, 4));
            await().ignoreExceptions().untilAsserted(() -> small.deleteById(id));
            inFlight.setAttribute("cart", "book");
            await().ignoreExceptions().untilAsserted(() -> large.save(inFlight));
            Duration marker = lifetime(five.node(0), id);
            assertThat(marker).isGreaterThan(lifetime(five.node(4), id));
            five.heal();
            five.awaitConvergence();

            assertThat(large.findById(id)).isNull();
            assertThat(TestSessions.raw(five.node(2)).fetch(id).values()).hasSize(1);
        }
    }
}
