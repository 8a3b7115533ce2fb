package io.whorl.spring.console;

import io.whorl.Whorl;
import io.whorl.console.Console;
import io.whorl.spring.WhorlAutoConfiguration;
import java.io.UncheckedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Serves the console if {@code whorl.console.enabled} is true. The console starts after the node, and is closed before
 * it.
 */
@AutoConfiguration(after = WhorlAutoConfiguration.class)
@ConditionalOnProperty(name = "whorl.console.enabled", havingValue = "true")
@EnableConfigurationProperties(ConsoleProperties.class)
public class WhorlConsoleAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(WhorlConsoleAutoConfiguration.class);

    /** Fails the start before the node joins a cluster, because post-processors run before any other bean is created. */
    @Bean
    @ConditionalOnMissingClass("io.whorl.console.Console")
    static BeanFactoryPostProcessor whorlConsoleModuleCheck() {
        return beans -> {
            throw new InvalidConfigurationPropertyValueException(
                    "whorl.console.enabled",
                    true,
                    "The console is not on the class path. Add the dependency io.whorl:whorl-console, in the version of"
                            + " the starter, or set whorl.console.enabled=false.");
        };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Console.class)
    static class ConsoleConfiguration {

        /** Starts the console even with lazy initialization, because no other bean asks for it. */
        @Bean(destroyMethod = "close")
        @Lazy(false)
        @ConditionalOnMissingBean
        Console whorlConsole(Whorl node, ConsoleProperties properties) {
            Console console;
            try {
                console = Console.builder(node)
                        .listen(properties.host(), properties.port())
                        .hostNames(properties.hostNames().toArray(String[]::new))
                        .showValues(properties.showValues())
                        .start();
            } catch (IllegalArgumentException | UncheckedIOException e) {
                throw new IllegalStateException(
                        "whorl.console.host and whorl.console.port cannot be used: " + e.getMessage(), e);
            }
            LOG.info("The Whorl console is at {}", console.uri());
            return console;
        }
    }
}
