package io.whorl.examples.spring;

import java.util.Map;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** One instance of the shop in the environment that it has on Kubernetes. */
final class Pod {
    static {
        // Pods start at once in this JVM, and would each set up its one Logback. That reads its file by itself.
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
    }

    private final Map<String, Object> environment;
    private ConfigurableApplicationContext context;

    Pod(Map<String, Object> environment) {
        this.environment = Map.copyOf(environment);
    }

    /** Returns once the instance says that it accepts traffic. */
    void start() {
        String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        context = new SpringApplicationBuilder(Shop.class)
                .initializers(starting -> starting.getEnvironment()
                        .getPropertySources()
                        .replace(source, new SystemEnvironmentPropertySource(source, environment)))
                .run(
                        "--server.port=0",
                        "--server.address=127.0.0.1",
                        "--shop.most-clicks=1000000",
                        "--spring.main.banner-mode=off");
    }

    void stop() {
        context.close();
    }

    /** The base URL of the actuator. */
    String managementUrl() {
        return "http://127.0.0.1:" + context.getEnvironment().getProperty("local.management.port");
    }

    /** Where browsers reach it. */
    String url() {
        return "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
    }
}
