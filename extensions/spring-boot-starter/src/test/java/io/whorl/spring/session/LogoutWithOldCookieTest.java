package io.whorl.spring.session;

import static io.whorl.spring.session.TestSessions.TIMEOUT;
import static io.whorl.spring.session.TestSessions.login;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.support.Waits;
import jakarta.servlet.http.Cookie;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpCookie;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.security.web.authentication.logout.LogoutFilter;
import org.springframework.security.web.authentication.logout.LogoutHandler;
import org.springframework.security.web.authentication.logout.SecurityContextLogoutHandler;
import org.springframework.security.web.server.authentication.logout.DelegatingServerLogoutHandler;
import org.springframework.security.web.server.authentication.logout.LogoutWebFilter;
import org.springframework.security.web.server.authentication.logout.SecurityContextServerLogoutHandler;
import org.springframework.security.web.server.authentication.logout.ServerLogoutHandler;
import org.springframework.session.web.http.SessionRepositoryFilter;
import reactor.core.publisher.Mono;

/**
 * Tests the manual's logout handlers, which end a session although the request has the cookie from before an id change.
 */
class LogoutWithOldCookieTest {
    private final Whorl node =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(4).start();
    private final WhorlSessionRepository sessions = TestSessions.on(node);
    private final String oldId = login(sessions, "ann", TIMEOUT);
    private String newId;

    @BeforeEach
    void change_the_id() {
        WhorlSession session = sessions.findById(oldId);
        newId = session.changeSessionId();
        sessions.save(session);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void the_servlet_handler_ends_the_session_under_its_new_id() throws Exception {
        LogoutHandler byCookie = (request, response, user) -> sessions.deleteById(request.getRequestedSessionId());
        LogoutFilter logout = new LogoutFilter("/", byCookie, new SecurityContextLogoutHandler());
        MockHttpServletRequest post = new MockHttpServletRequest("POST", "/logout");
        post.setCookies(
                new Cookie("SESSION", Base64.getEncoder().encodeToString(oldId.getBytes(StandardCharsets.UTF_8))));

        new SessionRepositoryFilter<>(sessions)
                .doFilter(
                        post,
                        new MockHttpServletResponse(),
                        (request, response) -> logout.doFilter(request, response, null));

        assertThat(sessions.findById(newId)).isNull();
    }

    @Test
    void the_reactive_handler_ends_the_session_under_its_new_id() {
        try (var reactive = new ReactiveWhorlSessionRepository(sessions)) {
            ServerLogoutHandler byCookie = (exchange, user) -> Mono.justOrEmpty(
                            exchange.getExchange().getRequest().getCookies().getFirst("SESSION"))
                    .flatMap(cookie -> reactive.deleteById(cookie.getValue()));
            LogoutWebFilter logout = new LogoutWebFilter();
            logout.setLogoutHandler(
                    new DelegatingServerLogoutHandler(new SecurityContextServerLogoutHandler(), byCookie));
            var post = MockServerHttpRequest.post("/logout").cookie(new HttpCookie("SESSION", oldId));

            logout.filter(MockServerWebExchange.from(post), exchange -> Mono.empty())
                    .block();

            assertThat(sessions.findById(newId)).isNull();
        }
    }
}
