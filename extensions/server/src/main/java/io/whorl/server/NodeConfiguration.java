package io.whorl.server;

import io.whorl.MemoryBudget;
import io.whorl.Tls;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.core.config.Config;
import io.whorl.core.ring.Address;
import io.whorl.internal.HostOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates a server's options into the builder of its node. */
record NodeConfiguration(ServerSettings settings) {
    static final int DEFAULT_PORT = 7701;

    private static final Pattern EXPECTATION = Pattern.compile("(?s).*; expected (.*)");

    /** @throws IllegalArgumentException if an option is invalid; the message says where the option was given */
    WhorlBuilder builder() {
        WhorlBuilder builder = Whorl.builder();
        configureAddresses(builder);
        configureTls(builder);
        apply(ServerOption.CLUSTER, value -> builder.clusterName(value.text()));
        settings.find(ServerOption.DATA).map(OptionValue::asPath).ifPresent(builder::dataDirectory);
        apply(ServerOption.ZONE, value -> builder.zone(value.text()));
        apply(ServerOption.WEIGHT, value -> builder.weight(value.asInt()));
        apply(ServerOption.FOUNDING_NODES, value -> builder.foundingNodes(value.asInt()));
        apply(ServerOption.PARTITIONS, value -> builder.partitions(value.asInt()));
        apply(ServerOption.MEMORY, value -> builder.memory(MemoryBudget.of(value.asBytes())));
        apply(ServerOption.LANES, value -> builder.lanes(value.asInt()));
        defaultMemory().ifPresent(bytes -> builder.memory(MemoryBudget.of(bytes)));
        apply(
                ServerOption.MAX_VALUE_SIZE,
                value -> builder.maxValueSize((int) Math.min(value.asBytes(), Integer.MAX_VALUE)));
        apply(ServerOption.REQUEST_TIMEOUT, value -> builder.requestTimeout(value.asDuration()));
        apply(ServerOption.START_TIMEOUT, value -> builder.startTimeout(value.asDuration()));
        apply(ServerOption.HINT_BYTES, value -> builder.hintBytes(value.asBytes()));
        apply(ServerOption.HINT_BYTES_PER_TARGET, value -> builder.hintBytesPerTarget(value.asBytes()));
        apply(ServerOption.MOVES_AT_ONCE, value -> builder.movesAtOnce(value.asInt()));
        apply(ServerOption.MOVE_BANDWIDTH, value -> builder.moveBandwidth(value.asBytesPerSecond()));
        apply(ServerOption.EXCLUDE_AFTER, value -> builder.excludeAfter(value.asDuration()));
        apply(ServerOption.REMOVE_AFTER, value -> {
            if (!value.text().equalsIgnoreCase("never")) {
                builder.removeAfter(value.asDuration());
            }
        });
        builder.ephemeral(settings.isOn(ServerOption.EPHEMERAL));
        apply(ServerOption.LEAVE_TIMEOUT, value -> builder.leaveTimeout(value.asDuration()));
        apply(ServerOption.REPLACES, value -> builder.replaces(value.text()));
        apply(ServerOption.COPY_OF, value -> builder.copyOf(value.text()));
        return builder;
    }

    /** A node without a data directory keeps the builder's default, because its data needs the heap. */
    private OptionalLong defaultMemory() {
        if (settings.has(ServerOption.MEMORY) || !settings.has(ServerOption.DATA)) {
            return OptionalLong.empty();
        }
        return DefaultMemory.ofThisProcess(settings.find(ServerOption.LANES)
                .map(OptionValue::asInt)
                .orElse(Config.DEFAULTS.get(HostOptions.LANES)));
    }

    /** Returns what is allowed, but probably not what the operator wants. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>(settings.fileWarnings());
        settings.unknownVariables()
                .forEach(name -> warnings.add(name + " is not an option of 'whorl serve', and is ignored"));
        if (!settings.has(ServerOption.DATA) && !settings.isOn(ServerOption.EPHEMERAL)) {
            warnings.add("without --data, this node keeps its data in memory, and loses it when it stops");
        }
        settings.find(ServerOption.DATA)
                .filter(value -> value.written().namesLiteralFile())
                .ifPresent(value -> warnings.add(value.origin() + " is taken literally, because the directory '"
                        + value.asPath().toAbsolutePath() + "' has data; to use the intended name, stop the node and"
                        + " move that directory there"));
        if (!settings.has(ServerOption.TLS) && !listenAddress().host().matches("localhost|::1|127\\.[\\d.]+")) {
            warnings.add("without --tls, any process that can reach " + listenAddress() + " has all rights");
        }
        return warnings;
    }

    private Address listenAddress() {
        return settings.find(ServerOption.LISTEN)
                .map(OptionValue::asAddress)
                .orElse(new Address(OptionValue.LOOPBACK, DEFAULT_PORT));
    }

    private void configureAddresses(WhorlBuilder builder) {
        Address listen = listenAddress();
        builder.listen(listen.host(), listen.port());
        apply(
                ServerOption.ADVERTISE,
                value -> builder.advertise(
                        value.asAddress().host(), value.asAddress().port()));
        apply(ServerOption.CONTACT_POINTS, value -> builder.contactPoints(value.asList()));
        boolean wildcard = listen.host().equals("0.0.0.0") || listen.host().equals("::");
        if (wildcard && listen.port() != 0 && !settings.has(ServerOption.ADVERTISE)) {
            try {
                builder.advertise(InetAddress.getLocalHost().getHostName(), listen.port());
            } catch (UnknownHostException e) {
                throw new IllegalArgumentException(
                        "this host's name does not resolve; give --advertise HOST:PORT, at which the other nodes reach"
                                + " this one",
                        e);
            }
        }
    }

    private void configureTls(WhorlBuilder builder) {
        requires(ServerOption.TLS_KEY, ServerOption.TLS);
        requires(ServerOption.TLS_AUTHORITIES, ServerOption.TLS);
        requires(ServerOption.MEMBERS, ServerOption.TLS);
        requires(ServerOption.ACCESS, ServerOption.MEMBERS);
        apply(ServerOption.TLS, value -> builder.tls(tls(value.asPath())));
        settings.find(ServerOption.ACCESS).map(OptionValue::asPath).ifPresent(builder::access);
    }

    private Tls tls(Path certificates) {
        Tls files = Tls.pem(
                certificates,
                settings.find(ServerOption.TLS_KEY).map(OptionValue::asPath).orElse(certificates));
        Tls trusting = settings.find(ServerOption.TLS_AUTHORITIES)
                .map(value -> files.authorities(value.asPath()))
                .orElse(files);
        Tls restricted = settings.find(ServerOption.MEMBERS)
                .map(value -> trusting.members(value.asList()))
                .orElse(trusting);
        return settings.isOn(ServerOption.ACCEPTING_PLAIN) ? restricted.acceptingPlain() : restricted;
    }

    private void requires(ServerOption option, ServerOption other) {
        if (settings.has(option) && !settings.has(other)) {
            throw new IllegalArgumentException(
                    settings.find(option).orElseThrow().origin() + " requires " + other.flag());
        }
    }

    /** The builder's messages name its methods, so they are restated with the option's origin. */
    private void apply(ServerOption option, Consumer<OptionValue> setter) {
        settings.find(option).ifPresent(value -> {
            try {
                setter.accept(value);
            } catch (IllegalArgumentException e) {
                if (option == ServerOption.TLS) {
                    // The failure may be that of another TLS option, and already names it.
                    throw e;
                }
                Matcher expectation = EXPECTATION.matcher(e.getMessage());
                throw expectation.matches()
                        ? value.invalid(expectation.group(1))
                        : new IllegalArgumentException(
                                value.origin() + ": " + e.getMessage().replaceFirst("^\\w+: ", ""), e);
            }
        });
    }
}
