package io.whorl.spring;

import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;

/**
 * Recognizes the runs in which a build creates the application's beans, usually with its production properties. Spring
 * reads the properties that mark them from the JVM, and not from the application's environment.
 */
final class BuildTimeRun {

    private BuildTimeRun() {}

    /** Returns true during AOT processing, and in a training run for class data sharing or the JVM's AOT cache. */
    static boolean neverServes() {
        return isOnRefresh(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME)
                || SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING);
    }

    /** Returns true if Spring saves the process once it has created the beans, so that it can be restored many times. */
    static boolean takesCheckpoint() {
        return isOnRefresh(DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME);
    }

    private static boolean isOnRefresh(String property) {
        return DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(SpringProperties.getProperty(property));
    }
}
