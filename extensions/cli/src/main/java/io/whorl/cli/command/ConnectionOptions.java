package io.whorl.cli.command;

import io.whorl.Tls;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.WhorlClient;
import io.whorl.api.StartFailedException;
import io.whorl.cli.command.ExitCodeHandler.CommandRejectedException;
import io.whorl.transport.tls.TlsException;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/**
 * The options that specify how to connect to the cluster. Options that are not given are read from the environment, or
 * else from a configuration file.
 */
final class ConnectionOptions {
    private static final String CONFIG_FILE = ".whorl.properties";
    /** The largest value size that any application can configure, so that every backup can be restored. */
    private static final int MAX_VALUE_BYTES = 8 << 20;

    private static final int MAX_TIMEOUT_SECONDS = 3_600;

    /** The client reports why a member rejected it only as text, after the list of contact points. */
    private static final Pattern TLS_REJECTION =
            Pattern.compile("(?s)could not connect to .*?]: (.*\\b(?:TLS|certificate)\\b.*)");

    /** A handshake that stalls or loses its connection says nothing about the certificates, so a retry may succeed. */
    private static final Pattern BROKEN_HANDSHAKE =
            Pattern.compile("TLS failed: (handshake timed out|failure when writing|.*Connection reset|.*Broken pipe)");

    @Option(names = "--at", paramLabel = "HOST:PORT", description = "The members to contact, separated by commas.")
    private String at;

    @Option(names = "--cluster", paramLabel = "NAME", description = "The cluster's name. Default: whorl.")
    private String cluster;

    @Option(
            names = "--tls",
            paramLabel = "FILE",
            description = "A PEM file with the private key, the certificate and the CA certificate. Default: no TLS.")
    private String tls;

    @Option(
            names = "--members",
            paramLabel = "NAMES",
            description = "With TLS: the names in the members' certificates, separated by commas.")
    private String members;

    @Option(names = "--timeout", paramLabel = "SECONDS", description = "How long to wait for a response. Default: 10.")
    private Integer timeout;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "A file with lines such as at=HOST:PORT for options that are not given. Default: ~/"
                    + CONFIG_FILE + ".")
    private Path config;

    /** Whether these are the {@link SpareOptions}, which have other names and no defaults from elsewhere. */
    private boolean isSpare;

    static ConnectionOptions ofSpare(String at, String cluster, String tls, String members, Path config) {
        ConnectionOptions options = new ConnectionOptions();
        options.isSpare = true;
        options.at = at;
        options.cluster = cluster;
        options.tls = tls;
        options.members = members;
        options.config = config;
        return options;
    }

    /** Returns the value of {@code --timeout}, if it was given. */
    Optional<Duration> timeout() {
        if (timeout != null && (timeout < 1 || timeout > MAX_TIMEOUT_SECONDS)) {
            throw new IllegalArgumentException(
                    "--timeout must be from 1 to " + MAX_TIMEOUT_SECONDS + " seconds, but was " + timeout);
        }
        return Optional.ofNullable(timeout).map(Duration::ofSeconds);
    }

    /** Connects to the cluster. The timeout applies to connecting, and to each request. */
    WhorlClient connect(Duration responseTimeout) {
        Properties file = loadConfig();
        String contacts = setting(at, file, "at");
        if (contacts == null && isSpare) {
            throw new IllegalArgumentException(config + " has no line at=HOST:PORT; add one, or pass --to HOST:PORT");
        } else if (contacts == null) {
            throw new IllegalArgumentException(
                    "no cluster address given; pass --at HOST:PORT, or add a line at=HOST:PORT to ~/" + CONFIG_FILE);
        }
        WhorlBuilder builder = Whorl.builder()
                .maxValueSize(MAX_VALUE_BYTES)
                .requestTimeout(responseTimeout)
                .startTimeout(responseTimeout);
        try {
            builder.contactPoints(contacts.strip().split("\\s*,\\s*"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    e.getMessage().replaceFirst("^contactPoints", isSpare ? "--to" : "--at"), e);
        }
        String name = setting(cluster, file, "cluster");
        if (name != null) {
            builder.clusterName(name);
        }
        String certificates = setting(tls, file, "tls");
        if (certificates != null) {
            Tls encryption = Tls.pem(certificateFile(certificates));
            String names = setting(members, file, "members");
            builder.tls(names == null ? encryption : encryption.members(names.split("\\s*,\\s*")));
        }
        try {
            return builder.connect();
        } catch (StartFailedException e) {
            throw classify(e);
        }
    }

    private Path certificateFile(String name) {
        try {
            return FileNames.toPath(name);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException((isSpare ? "--to-tls: " : "--tls: ") + e.getMessage(), e);
        }
    }

    /** Separates the failures that a retry cannot fix from a cluster that does not respond. */
    private RuntimeException classify(StartFailedException failure) {
        if (failure.getCause() instanceof TlsException unusable) {
            return new CommandRejectedException((isSpare ? "--to-tls: " : "--tls: ") + unusable.getMessage());
        }
        Matcher rejection = TLS_REJECTION.matcher(failure.getMessage());
        return rejection.matches()
                        && !BROKEN_HANDSHAKE.matcher(rejection.group(1)).find()
                ? new CommandRejectedException(
                        "certificate refused" + (isSpare ? " at the spare: " : ": ") + rejection.group(1))
                : failure;
    }

    /** A file that the user has named says which cluster is meant, so the environment must not override it. */
    private String setting(String option, Properties file, String name) {
        if (option != null) {
            return option;
        }
        String variable = config == null && !isSpare ? System.getenv("WHORL_" + name.toUpperCase(Locale.ROOT)) : null;
        String value = variable != null && !variable.isBlank() ? variable : file.getProperty(name);
        return value == null ? null : value.strip();
    }

    private Properties loadConfig() {
        Properties properties = new Properties();
        Path path = config != null ? config : Path.of(System.getProperty("user.home"), CONFIG_FILE);
        if (config == null && (isSpare || !Files.exists(path))) {
            return properties;
        }
        try {
            properties.load(new StringReader(Files.readString(path).replaceFirst("^\ufeff", "")));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path + ": " + e, e);
        }
        return properties;
    }
}
