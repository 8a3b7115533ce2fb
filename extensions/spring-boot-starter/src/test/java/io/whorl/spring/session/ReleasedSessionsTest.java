package io.whorl.spring.session;

import static io.whorl.spring.session.TestSessions.TIMEOUT;
import static io.whorl.spring.session.TestSessions.lifetime;
import static io.whorl.spring.session.TestSessions.login;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Versioned;
import io.whorl.api.WriteOptions;
import io.whorl.support.Waits;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that sessions can be shared with instances of release 7c0a7da3. That release reads format 1 up to the last
 * attribute, and saves a whole session with the context of its read. It logs out with a put that has no context and
 * expires after one day plus the default timeout. This test imitates it on raw bytes.
 */
class ReleasedSessionsTest {
    private static final Duration MONTH = Duration.ofDays(30);

    private final Whorl node =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(4).start();
    private final WhorlSessionRepository sessions = TestSessions.on(node);
    private final Bucket<String, byte[]> raw = TestSessions.raw(node);

    @AfterEach
    void close() {
        node.close();
    }

    private static byte[] released(boolean ended, Duration timeout) {
        long now = System.currentTimeMillis();
        ByteBuffer bytes = ByteBuffer.allocate(ended ? 38 : 61).put((byte) 1).put((byte) (ended ? 1 : 0));
        bytes.putLong(now).putLong(now).putLong(timeout.toMillis()).putLong(0).putInt(ended ? 0 : 1);
        if (!ended) {
            bytes.putInt(4).put("user".getBytes(StandardCharsets.UTF_8)).putLong(now);
            bytes.putInt(3).put("ann".getBytes(StandardCharsets.UTF_8));
        }
        return bytes.array();
    }

    private Bucket<String, byte[]> expiring(Duration after) {
        return raw.with(WriteOptions.defaults().expireAfter(after));
    }

    private boolean isValidInRelease(String id) {
        Versioned<byte[]> versions = raw.fetch(id);
        assertThat(versions.values()).allMatch(bytes -> bytes[0] == 1);
        return !versions.isAbsent() && versions.values().stream().allMatch(bytes -> bytes[1] == 0);
    }

    @Test
    void reads_and_writes_a_session_of_the_release_with_the_same_bytes() {
        byte[] written = released(false, TIMEOUT);
        expiring(TIMEOUT).put("id", written);
        assertThat(sessions.findById("id").<String>getAttribute("user")).isEqualTo("ann");
        StoredSessionCodec codec = new StoredSessionCodec();
        assertThat(codec.encode(codec.decode(written))).isEqualTo(written);
    }

    @Test
    void the_release_sees_a_change_of_id_and_a_logout() {
        WhorlSession session = sessions.findById(login(sessions, "ann", TIMEOUT));
        String first = session.getId();
        String second = session.changeSessionId();
        sessions.save(session);
        assertThat(isValidInRelease(first)).isFalse();
        assertThat(isValidInRelease(second)).isTrue();
        sessions.deleteById(second);
        assertThat(isValidInRelease(second)).isFalse();
    }

    @Test
    void a_logout_by_the_release_holds_for_requests_in_flight_here() {
        String id = login(sessions, "ann", MONTH);
        WhorlSession writing = sessions.findById(id);
        WhorlSession changing = sessions.findById(id);
        expiring(TIMEOUT.plusDays(1)).put(id, released(true, TIMEOUT));

        writing.setLastAccessedTime(Instant.now());
        writing.setAttribute("cart", "book");
        sessions.save(writing);
        changing.changeSessionId();
        sessions.save(changing);

        assertThat(raw.fetch(id).values()).allMatch(bytes -> bytes[1] == 1);
        assertThat(sessions.findById(changing.getId())).isNull();
    }

    @Test
    void a_logout_here_outlives_a_request_in_flight_in_the_release() {
        String id = login(sessions, "ann", MONTH);
        Versioned<byte[]> inFlight = raw.fetch(id);
        sessions.deleteById(id);
        Instant markerExpiry = raw.fetch(id).expiry().orElseThrow();

        expiring(MONTH.plusMinutes(5)).put(id, released(false, MONTH), inFlight.context());

        assertThat(isValidInRelease(id)).isFalse();
        assertThat(raw.fetch(id).expiry()).contains(markerExpiry);
    }

    @Test
    void a_read_repairs_an_end_marker_that_would_expire_before_its_live_sibling() {
        expiring(MONTH).put("id", released(false, MONTH));
        Versioned<byte[]> inFlight = raw.fetch("id");
        expiring(TIMEOUT.plusDays(1)).put("id", released(true, TIMEOUT));
        expiring(MONTH).put("id", released(false, MONTH), inFlight.context());

        assertThat(sessions.findById("id")).isNull();

        assertThat(raw.fetch("id").values()).singleElement().matches(bytes -> bytes[1] == 1);
        assertThat(lifetime(node, "id")).isGreaterThan(MONTH);
    }
}
