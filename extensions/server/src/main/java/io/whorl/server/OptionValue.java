package io.whorl.server;

import io.whorl.cli.command.OptionText;
import io.whorl.cli.command.Quantities;
import io.whorl.cli.command.UserEnvironment;
import io.whorl.core.ring.Address;
import io.whorl.transport.tls.SecretRedactor;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The text of one option. Each conversion throws an {@link IllegalArgumentException} that names the text's origin.
 *
 * @param origin the flag, the environment variable, or the property and its file
 * @param environment supplies the home directory for a path
 */
record OptionValue(String origin, OptionText written, UserEnvironment environment) {
    static final String LOOPBACK = "127.0.0.1";

    /** Creates the value of a flag that is not a path. */
    OptionValue(String flag, String argument) {
        this(flag, OptionText.ofArgument(argument), UserEnvironment.NONE);
    }

    String text() {
        return written.text();
    }

    int asInt() {
        try {
            return Integer.parseInt(text());
        } catch (NumberFormatException e) {
            throw invalid("a whole number");
        }
    }

    boolean asBoolean() {
        if (!text().matches("(?i)true|false")) {
            throw invalid("true or false");
        }
        return Boolean.parseBoolean(text());
    }

    long asBytes() {
        return Quantities.size(text()).orElseThrow(() -> invalid(Quantities.EXPECTED_SIZE));
    }

    long asBytesPerSecond() {
        return Quantities.bandwidth(text()).orElseThrow(() -> invalid(Quantities.EXPECTED_BANDWIDTH));
    }

    Duration asDuration() {
        return Quantities.time(text()).orElseThrow(() -> invalid(Quantities.EXPECTED_TIME));
    }

    /** A port alone means that port on the loopback interface. */
    Address asAddress() {
        try {
            return Address.parse(text().matches("\\d+") ? LOOPBACK + ":" + text() : text());
        } catch (IllegalArgumentException e) {
            throw invalid("HOST:PORT, such as 10.0.0.1:7701 or [::1]:7701");
        }
    }

    Path asPath() {
        if (SecretRedactor.looksLikeKey(text())) {
            throw invalid("the name of a file, not its content");
        }
        try {
            return written.toPath(environment);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(origin + " was '" + text() + "': " + e.getMessage(), e);
        }
    }

    String[] asList() {
        return text().split("\\s*,\\s*");
    }

    IllegalArgumentException invalid(String expected) {
        return new IllegalArgumentException(
                origin + " was '" + SecretRedactor.redact(text()) + "'; expected " + expected);
    }
}
