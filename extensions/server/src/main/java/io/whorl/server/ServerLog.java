package io.whorl.server;

import io.whorl.internal.settings.OptionValue;
import java.util.Locale;
import java.util.Optional;

/** Configures the log of a server. The client's commands log only errors, without times. */
final class ServerLog {
    private static final String PREFIX = "org.slf4j.simpleLogger.";

    private ServerLog() {}

    /** Must run before the first logger is created, because slf4j-simple reads its settings only once. */
    static void configure(Optional<OptionValue> level) {
        level.ifPresent(value -> {
            if (!value.text().matches("(?i)error|warn|info|debug|trace")) {
                throw value.invalid("error, warn, info, debug or trace");
            }
            System.setProperty(PREFIX + "defaultLogLevel", value.text().toLowerCase(Locale.ROOT));
        });
        setIfAbsent("defaultLogLevel", "info");
        setIfAbsent("showDateTime", "true");
        setIfAbsent("dateTimeFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
        setIfAbsent("showShortLogName", "true");
    }

    private static void setIfAbsent(String name, String value) {
        System.getProperties().putIfAbsent(PREFIX + name, value);
    }
}
