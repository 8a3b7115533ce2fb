package io.whorl.spring.session;

import static io.whorl.spring.session.TestSessions.TIMEOUT;
import static io.whorl.spring.session.TestSessions.login;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.support.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.serializer.support.DeserializingConverter;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.web.authentication.session.ConcurrentSessionControlAuthenticationStrategy;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;
import org.springframework.util.SerializationUtils;

class PrincipalIndexTest {
    private static final Duration MONTH = Duration.ofDays(30);

    private final Whorl node =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(4).start();
    private final WhorlSessionRepository sessions = TestSessions.on(node);

    @AfterEach
    void close() {
        node.close();
    }

    private Duration lifetimeOfEntry(String user, String id) {
        return Duration.between(
                Instant.now(),
                node.bucket("sessions-of-users", Codec.composite(Codec.utf8(), Codec.utf8()), Codec.bytes())
                        .fetch(CompositeKey.of(user, id))
                        .expiry()
                        .orElseThrow());
    }

    @Test
    void an_entry_outlives_a_session_whose_timeout_was_lengthened() {
        WhorlSession session = sessions.findById(login(sessions, "ann", TIMEOUT));
        session.setMaxInactiveInterval(MONTH);
        sessions.save(session);
        assertThat(lifetimeOfEntry("ann", session.getId())).isGreaterThan(MONTH);
    }

    @Test
    void an_entry_has_the_timeout_that_a_concurrent_request_has_set() {
        WhorlSession lengthening = sessions.createSession();
        sessions.save(lengthening);
        WhorlSession loggingIn = sessions.findById(lengthening.getId());
        lengthening.setMaxInactiveInterval(MONTH);
        sessions.save(lengthening);
        loggingIn.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "ann");
        sessions.save(loggingIn);
        assertThat(lifetimeOfEntry("ann", loggingIn.getId())).isGreaterThan(MONTH);
    }

    @Test
    void the_first_request_of_a_day_renews_the_entry() {
        WhorlSession session = sessions.findById(login(sessions, "ann", MONTH));
        node.sets("sessions-of-users", Codec.utf8(), Codec.utf8()).remove("ann", session.getId());
        session.setLastAccessedTime(Instant.now().plus(Duration.ofDays(1)));
        sessions.save(session);
        assertThat(sessions.findByPrincipalName("ann")).containsOnlyKeys(session.getId());
    }

    @Test
    void a_logout_and_a_change_of_id_remove_their_entries() {
        WhorlSession session = sessions.findById(login(sessions, "ann", Duration.ofSeconds(-1)));
        session.changeSessionId();
        sessions.save(session);
        sessions.deleteById(session.getId());
        assertThat(node.sets("sessions-of-users", Codec.utf8(), Codec.utf8()).size("ann"))
                .isZero();
    }

    @Test
    void finds_a_user_whose_name_is_not_a_valid_key() {
        // Unlike UTF-8, this codec preserves an unpaired surrogate.
        Codec<Object> serialized =
                Codec.of(SerializationUtils::serialize, bytes -> new DeserializingConverter().convert(bytes));
        var repository = new WhorlSessionRepository(
                node, "sessions", TIMEOUT, serialized, () -> UUID.randomUUID().toString());
        for (String user : List.of("", "x".repeat(70_000), "\ud800", "\ud801")) {
            String id = login(repository, user, TIMEOUT);
            assertThat(repository.findByPrincipalName(user)).containsOnlyKeys(id);
        }
    }

    @Test
    void a_null_or_unknown_name_finds_nothing() {
        login(sessions, "ann", TIMEOUT);
        assertThat(sessions.findByPrincipalName(null)).isEmpty();
        assertThat(sessions.findByPrincipalName("")).isEmpty();
        assertThat(sessions.findByPrincipalName("\ud800")).isEmpty();
        assertThat(sessions.findByPrincipalName("x".repeat(100_000))).isEmpty();
        assertThat(sessions.findByIndexNameAndIndexValue(null, "ann")).isEmpty();
    }

    @Test
    void spring_security_expires_the_least_recently_used_session_of_a_user() {
        String laptop = login(sessions, "ann", TIMEOUT);
        String phone = login(sessions, "ann", TIMEOUT);
        WhorlSession used = sessions.findById(laptop);
        used.setLastAccessedTime(Instant.now().plusSeconds(1));
        sessions.save(used);
        // The registry marks a session with a Boolean attribute.
        Codec<Object> withBooleans = Codec.of(TestSessions.STRING_CODEC::encode, bytes -> {
            Object text = TestSessions.STRING_CODEC.decode(bytes);
            return text.equals("true") ? Boolean.TRUE : text;
        });
        var registry = new SpringSessionBackedSessionRegistry<>(
                new WhorlSessionRepository(node, "sessions", TIMEOUT, withBooleans, () -> "unused"));
        var limit = new ConcurrentSessionControlAuthenticationStrategy(registry);
        limit.setMaximumSessions(2);

        limit.onAuthentication(
                UsernamePasswordAuthenticationToken.authenticated("ann", null, List.of()),
                new MockHttpServletRequest(),
                new MockHttpServletResponse());

        assertThat(registry.getSessionInformation(phone).isExpired()).isTrue();
        assertThat(registry.getSessionInformation(laptop).isExpired()).isFalse();
    }
}
