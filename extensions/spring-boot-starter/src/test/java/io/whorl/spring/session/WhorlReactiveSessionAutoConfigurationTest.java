package io.whorl.spring.session;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.spring.WhorlAutoConfiguration;
import io.whorl.support.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.http.HttpCookie;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.session.ReactiveSessionRepository;
import org.springframework.web.server.WebSession;
import org.springframework.web.server.session.WebSessionManager;
import reactor.core.Disposable;
import reactor.core.scheduler.Schedulers;

class WhorlReactiveSessionAutoConfigurationTest {
    private final ReactiveWebApplicationContextRunner application = new ReactiveWebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SslAutoConfiguration.class,
                    WhorlAutoConfiguration.class,
                    WhorlSessionAutoConfiguration.class,
                    WhorlReactiveSessionAutoConfiguration.class))
            .withPropertyValues("whorl.partitions=4");

    @Test
    void a_browser_keeps_its_session_until_it_logs_out() {
        application
                .withPropertyValues("whorl.session.enabled=true", "server.reactive.session.timeout=90s")
                .run(context -> {
                    WebSessionManager manager = context.getBean(WebSessionManager.class);
                    MockServerWebExchange first = MockServerWebExchange.from(MockServerHttpRequest.get("/"));
                    manager.getSession(first).block().getAttributes().put("cart", "book");
                    first.getResponse().setComplete().block();
                    HttpCookie cookie = first.getResponse().getCookies().getFirst("SESSION");
                    assertThat(TestSessions.raw(context.getBean(Whorl.class)).get(cookie.getValue()))
                            .isPresent();

                    WebSession second = session(manager, cookie);
                    assertThat(second.<String>getAttribute("cart")).isEqualTo("book");
                    assertThat(second.getMaxIdleTime()).isEqualTo(Duration.ofSeconds(90));
                    second.invalidate().block();
                    assertThat(session(manager, cookie).getAttributes()).isEmpty();
                });
    }

    private static WebSession session(WebSessionManager manager, HttpCookie cookie) {
        return manager.getSession(MockServerWebExchange.from(
                        MockServerHttpRequest.get("/").cookie(new HttpCookie(cookie.getName(), cookie.getValue()))))
                .block();
    }

    @Test
    void sessions_stay_in_memory_unless_the_property_is_set() {
        application.run(context -> assertThat(context).doesNotHaveBean(ReactiveSessionRepository.class));
    }

    @Test
    void a_slow_call_does_not_block_its_subscriber_and_survives_cancellation() throws Exception {
        CompletableFuture<Boolean> onNonBlockingThread = new CompletableFuture<>();
        CountDownLatch proceed = new CountDownLatch(1);
        Codec<Object> slow = Codec.of(
                value -> {
                    onNonBlockingThread.complete(Schedulers.isInNonBlockingThread());
                    try {
                        proceed.await();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                    return TestSessions.STRING_CODEC.encode(value);
                },
                TestSessions.STRING_CODEC::decode);
        try (Whorl node = Whorl.builder()
                        .requestTimeout(Waits.LIMIT)
                        .partitions(4)
                        .start();
                var sessions = new ReactiveWhorlSessionRepository(
                        new WhorlSessionRepository(node, "sessions", TestSessions.TIMEOUT, slow, () -> "id"))) {
            WhorlSession session = sessions.createSession().block();
            session.setAttribute(ReactiveWhorlSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ann");

            Disposable call =
                    sessions.save(session).subscribeOn(Schedulers.parallel()).subscribe();
            boolean blockedAnEventLoop = onNonBlockingThread.get();
            call.dispose();
            proceed.countDown();

            assertThat(blockedAnEventLoop).isFalse();
            await().untilAsserted(() ->
                    assertThat(sessions.findByPrincipalName("ann").block()).containsOnlyKeys("id"));
        }
    }
}
