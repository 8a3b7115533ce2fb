package io.whorl.spring.session;

import static io.whorl.spring.session.TestSessions.TIMEOUT;
import static io.whorl.spring.session.TestSessions.login;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.whorl.Whorl;
import io.whorl.support.Waits;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a request with the old id can and cannot do after another request has changed the session's id. */
class IdChangeTest {
    private final Whorl node =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(4).start();
    private final WhorlSessionRepository sessions = TestSessions.on(node);
    private final String oldId = login(sessions, "guest", TIMEOUT);
    private final WhorlSession inFlight = sessions.findById(oldId);

    @AfterEach
    void close() {
        node.close();
    }

    private String changeId(WhorlSession session) {
        session.changeSessionId();
        sessions.save(session);
        return session.getId();
    }

    @Test
    void writes_in_flight_reach_the_latest_id() {
        String newId = changeId(sessions.findById(changeId(sessions.findById(oldId))));

        inFlight.setAttribute("cart", "book");
        sessions.save(inFlight);
        assertThat(sessions.findById(newId).<String>getAttribute("cart")).isEqualTo("book");
        inFlight.setAttribute("cart", "book and pen");
        sessions.save(inFlight);

        assertThat(sessions.findById(newId).<String>getAttribute("cart")).isEqualTo("book and pen");
        assertThat(sessions.findById(oldId)).isNull();
    }

    @Test
    void a_write_in_flight_does_not_replace_what_the_login_or_a_later_request_has_set_or_removed() {
        WhorlSession login = sessions.findById(oldId);
        login.setAttribute("role", "customer");
        login.removeAttribute("token");
        WhorlSession later = sessions.findById(changeId(login));
        later.setAttribute("address", "home");
        sessions.save(later);

        for (int save = 0; save < 2; save++) {
            for (String name : List.of("role", "token", "address")) {
                inFlight.setAttribute(name, "planted " + save);
            }
            sessions.save(inFlight);
        }

        WhorlSession session = sessions.findById(login.getId());
        assertThat(session.<String>getAttribute("role")).isEqualTo("customer");
        assertThat(session.<String>getAttribute("token")).isNull();
        assertThat(session.<String>getAttribute("address")).isEqualTo("home");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SPRING_SECURITY_CONTEXT",
                "org.springframework.security.web.csrf.HttpSessionCsrfTokenRepository.CSRF_TOKEN",
                "org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME"
            })
    void a_security_attribute_does_not_reach_the_new_id(String name) {
        String newId = changeId(sessions.findById(oldId));
        inFlight.setAttribute(name, "planted");
        sessions.save(inFlight);
        assertThat(sessions.findById(newId).<String>getAttribute(name)).isNotEqualTo("planted");
    }

    @Test
    void a_write_in_flight_does_not_revive_a_session_that_has_ended_under_the_new_id() {
        String newId = changeId(sessions.findById(oldId));
        sessions.deleteById(newId);
        inFlight.setAttribute("cart", "book");
        sessions.save(inFlight);
        assertThat(sessions.findById(newId)).isNull();
    }

    @Test
    void a_logout_leaves_a_marker_under_the_original_id_even_if_that_has_expired() {
        WhorlSession session = sessions.findById(changeId(sessions.findById(oldId)));
        session.setMaxInactiveInterval(Duration.ofDays(30));
        changeId(session);
        TestSessions.raw(node).delete(oldId);

        sessions.deleteById(session.getId());

        assertThat(TestSessions.lifetime(node, oldId)).isGreaterThan(Duration.ofDays(31));
    }

    @Test
    void a_login_after_a_logout_by_removal_stays_valid() {
        WhorlSession session = sessions.findById(changeId(sessions.findById(oldId)));
        session.removeAttribute(PRINCIPAL_NAME_INDEX_NAME);
        session = sessions.findById(changeId(session));
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "ann");
        String newId = changeId(session);
        assertThat(sessions.findByPrincipalName("ann")).containsOnlyKeys(newId);
    }
}
