package io.whorl.spring.session;

import static io.whorl.spring.session.TestSessions.TIMEOUT;
import static io.whorl.spring.session.TestSessions.login;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.ValueTooLargeException;
import io.whorl.api.Versioned;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a request without changes writes only its access time, and that parallel requests leave one copy of the
 * session.
 */
class UnchangedSessionTest {
    @RegisterExtension
    static final TestCluster cluster = TestCluster.of(3);

    /** A time far from midnight, because the first request of a day writes the whole session. */
    private final Instant noon = Instant.now().truncatedTo(ChronoUnit.DAYS).plus(Duration.ofHours(36));

    private final List<WhorlSessionRepository> instances = new ArrayList<>();
    private String id;

    @BeforeEach
    void log_in_at_noon() {
        IntStream.range(0, 3).forEach(node -> instances.add(TestSessions.on(cluster.node(node))));
        id = login(instances.get(0), "ann", TIMEOUT);
        request(Duration.ZERO, session -> session.setAttribute("report", "x".repeat(100_000)));
    }

    private void request(Duration afterNoon, Consumer<WhorlSession> work) {
        WhorlSession session = instances.get(1).findById(id);
        session.setLastAccessedTime(noon.plus(afterNoon));
        work.accept(session);
        instances.get(1).save(session);
    }

    private Versioned<byte[]> stored() {
        return TestSessions.raw(cluster.node(2)).fetch(id);
    }

    private Instant lastAccess() {
        return instances.get(2).findById(id).getLastAccessedTime();
    }

    @Test
    void reading_or_setting_the_same_values_does_not_write_the_session() {
        List<byte[]> before = stored().values();

        request(Duration.ofSeconds(1), session -> session.getAttribute("report"));
        request(Duration.ofSeconds(2), session -> session.setAttribute("report", "x".repeat(100_000)));
        request(Duration.ofSeconds(3), session -> session.setMaxInactiveInterval(TIMEOUT));
        request(Duration.ofSeconds(179), session -> session.removeAttribute("absent"));

        assertThat(stored().values()).containsExactlyElementsOf(before);
        assertThat(lastAccess()).isEqualTo(noon.plusSeconds(179));
    }

    @Test
    void the_stored_session_lags_by_at_most_a_tenth_of_the_timeout() {
        request(Duration.ofSeconds(181), session -> {});
        assertThat(new StoredSessionCodec().decode(stored().values().get(0)).accessed())
                .isEqualTo(noon.plusSeconds(181));
        assertThat(TestSessions.lifetime(cluster.node(0), id)).isGreaterThan(TIMEOUT.plusMinutes(3));
    }

    @Test
    void parallel_requests_leave_one_copy_when_it_has_to_be_refreshed() {
        List<WhorlSession> requests = IntStream.range(0, 40)
                .mapToObj(i -> instances.get(i % 3).findById(id))
                .toList();
        for (int i = 0; i < requests.size(); i++) {
            requests.get(i).setLastAccessedTime(noon.plusSeconds(600 + i));
            instances.get(i % 3).save(requests.get(i));
        }
        assertThat(stored().values()).hasSize(1);
        assertThat(new StoredSessionCodec().decode(stored().values().get(0)).accessed())
                .isEqualTo(noon.plusSeconds(600));
        assertThat(lastAccess()).isEqualTo(noon.plusSeconds(639));
    }

    @Test
    void parallel_changes_are_all_kept_in_one_copy() {
        List<WhorlSession> requests = IntStream.range(0, 96)
                .mapToObj(i -> instances.get(i % 3).findById(id))
                .toList();
        IntStream.range(0, requests.size())
                .mapToObj(i -> CompletableFuture.runAsync(
                        () -> {
                            requests.get(i).setAttribute("tab " + i, "open");
                            instances.get(i % 3).save(requests.get(i));
                        },
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(stored().values()).hasSize(1);
        assertThat(instances.get(0).findById(id).getAttributeNames()).hasSize(98);
    }

    @Test
    void an_attribute_that_is_too_large_fails_only_its_own_request() {
        WhorlSessionRepository sessions = instances.get(0);
        List<CompletableFuture<Void>> saves = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            WhorlSession request = sessions.findById(id);
            request.setAttribute("tab " + i, i == 5 ? "x".repeat(1 << 20) : "open");
            saves.add(CompletableFuture.runAsync(() -> sessions.save(request), task -> new Thread(task).start()));
        }
        assertThatThrownBy(saves.remove(5)::join)
                .hasCauseInstanceOf(ValueTooLargeException.class)
                .hasMessageContaining("maxValueSize is 1048576");
        saves.forEach(CompletableFuture::join);
        assertThat(sessions.findById(id).getAttributeNames()).hasSize(13);
    }

    @Test
    void a_slow_request_does_not_roll_back_the_access_time_or_the_expiry() {
        WhorlSession slow = instances.get(0).findById(id);
        slow.setLastAccessedTime(noon.plusSeconds(1));
        request(Duration.ofSeconds(2), session -> session.setMaxInactiveInterval(Duration.ofDays(30)));
        request(Duration.ofSeconds(3), session -> {});

        instances.get(0).save(slow);
        slow.setAttribute("cart", "book");
        instances.get(0).save(slow);

        assertThat(lastAccess()).isEqualTo(noon.plusSeconds(3));
        assertThat(TestSessions.lifetime(cluster.node(0), id)).isGreaterThan(Duration.ofDays(30));
    }

    @Test
    void an_application_can_set_an_earlier_access_time() {
        request(Duration.ofSeconds(10), session -> {});
        request(Duration.ofSeconds(5), session -> {});
        assertThat(lastAccess()).isEqualTo(noon.plusSeconds(5));
        request(Duration.ofDays(-2), session -> {});
        assertThat(instances.get(0).findById(id)).isNull();
    }
}
