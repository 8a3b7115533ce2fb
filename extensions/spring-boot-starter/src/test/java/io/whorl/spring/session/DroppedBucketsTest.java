package io.whorl.spring.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.BucketOptions;
import io.whorl.api.Quorums;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An operator drops the session buckets while the application runs. */
class DroppedBucketsTest {
    private final Whorl node =
            Whorl.builder().partitions(4).requestTimeout(Duration.ofMinutes(2)).start();

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void the_buckets_are_created_again_with_their_options_and_only_sessions_in_use_survive() {
        node.createBucket(
                "sessions", BucketOptions.builder().quorums(Quorums.STRICT).build());
        WhorlSessionRepository sessions = TestSessions.on(node);
        WhorlSessionRepository otherInstance = TestSessions.on(node);
        String before = TestSessions.login(sessions, "ann", TestSessions.TIMEOUT);
        WhorlSession inFlight = sessions.findById(TestSessions.login(sessions, "bob", TestSessions.TIMEOUT));
        Map<String, BucketOptions> options = Map.copyOf(node.buckets());

        List.of("sessions", "sessions-accessed", "sessions-of-users").forEach(node::dropBucket);

        inFlight.setAttribute("cart", "book");
        sessions.save(inFlight);
        assertThat(sessions.findById(inFlight.getId()).<String>getAttribute("cart"))
                .isEqualTo("book");
        assertThat(sessions.findById(before)).isNull();
        String after = TestSessions.login(sessions, "ann", TestSessions.TIMEOUT);
        assertThat(otherInstance.findByPrincipalName("ann")).containsOnlyKeys(after);
        assertThat(node.buckets()).isEqualTo(options);
        otherInstance.deleteById(after);
        assertThat(sessions.findById(after)).isNull();
    }

    @Test
    void a_write_succeeds_with_the_context_of_a_read_before_the_drop() {
        String id = TestSessions.login(TestSessions.on(node), "ann", TestSessions.TIMEOUT);
        SessionBucket sessions = new SessionBucket(node, "sessions", false);
        AccessTimeStore times = new AccessTimeStore(node, "sessions", false);
        SessionBucket.SessionReadResult read = sessions.read(id);
        StoredSession stored = read.live().orElseThrow();
        AccessTimeStore.LastAccess access = times.read(id, stored);
        Instant later = Instant.ofEpochMilli(stored.accessed().toEpochMilli() + 10_000);

        List.of("sessions", "sessions-accessed").forEach(node::dropBucket);
        times.write(id, stored.withAccessTime(later), access);
        sessions.replace(id, read, stored.end());

        assertThat(times.read(id, stored).time()).isEqualTo(later);
        assertThat(sessions.read(id).isEnded()).isTrue();
    }
}
