package io.whorl.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("slow")
class EphemeralPropertyTest {
    @Test
    void an_ephemeral_application_leaves_when_its_context_closes() {
        try (Whorl other = Whorl.builder().listen("127.0.0.1", 0).partitions(4).start()) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(WhorlAutoConfiguration.class))
                    .withPropertyValues(
                            "whorl.listen=127.0.0.1:0",
                            "whorl.contact-points=" + other.address(),
                            "whorl.ephemeral=true",
                            "whorl.leave-timeout=3m")
                    .run(context ->
                            assertThat(context.getBean(Whorl.class).members()).hasSize(2));

            assertThat(other.members()).hasSize(1);
        }
    }
}
