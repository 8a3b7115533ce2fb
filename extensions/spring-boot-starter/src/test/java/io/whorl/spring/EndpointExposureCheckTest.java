package io.whorl.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.support.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.AbstractApplicationContextRunner;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;

class EndpointExposureCheckTest {
    private static final String WILDCARD = "management.endpoints.web.exposure.include=*";
    private static final String REMEDY = "management.endpoint.whorl.access=read-only";

    @ParameterizedTest
    @ValueSource(strings = {WILDCARD, WILDCARD + ", health", "management.endpoints.web.exposure.include[0]=*"})
    void warns_if_only_the_wildcard_exposes_the_endpoint(String property) {
        assertThat(logOf(new WebApplicationContextRunner(), property)).containsOnlyOnce(REMEDY);
        assertThat(logOf(new ReactiveWebApplicationContextRunner(), property)).containsOnlyOnce(REMEDY);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                REMEDY,
                "management.endpoint.whorl.access=unrestricted",
                "management.endpoint.whorl.enabled=false",
                "management.endpoints.access.default=none",
                "management.endpoints.access.max-permitted=read-only",
                "management.endpoints.web.exposure.include=*,whorl",
                "management.endpoints.web.exposure.include=health",
                "management.endpoints.web.exposure.exclude=env,whorl",
                "management.server.port=-1"
            })
    void is_silent_if_the_application_has_decided(String property) {
        assertThat(logOf(new WebApplicationContextRunner(), WILDCARD, property)).doesNotContain(REMEDY);
    }

    @Test
    void is_silent_without_a_web_server() {
        assertThat(logOf(new ApplicationContextRunner(), WILDCARD)).doesNotContain(REMEDY);
    }

    private static String logOf(AbstractApplicationContextRunner<?, ?, ?> application, String... properties) {
        try (CapturedLog log = new CapturedLog()) {
            application
                    .withConfiguration(AutoConfigurations.of(WhorlAutoConfiguration.class))
                    .withPropertyValues(properties)
                    .run(context -> assertThat(context.getStartupFailure()).isNull());
            return log.text();
        }
    }
}
