package io.whorl.server;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;

/** The options of {@code whorl serve}. The last name of each option is that of its Spring property, if it has one. */
enum ServerOption {
    LISTEN("HOST:PORT", "The address for other nodes and for clients. Default: 127.0.0.1:7701.", "listen"),
    ADVERTISE(
            "HOST:PORT",
            "The address at which others reach this node. Default: the listen address, or the host's name for 0.0.0.0.",
            "advertise"),
    CONTACT_POINTS(
            "ADDRESSES",
            "Some or all nodes of the cluster, separated by commas. Default: bootstrap a cluster alone.",
            "contact-points"),
    CLUSTER("NAME", "The cluster's name. Default: whorl.", "cluster", "cluster-name"),
    DATA("DIRECTORY", "The data directory. Default: keep the data in memory.", "data", "data-directory"),
    ZONE("NAME", "The node's failure domain, such as a rack.", "zone"),
    WEIGHT("N", "The node's share of the data. Default: 1.", "weight"),
    TLS("FILE", "A PEM file with the private key, the certificate and the CA certificate. Default: no TLS.", "tls"),
    TLS_KEY("FILE", "The private key, if it is not in the file of --tls.", "tls-key"),
    TLS_AUTHORITIES("FILE", "The CA certificates, if they are not in the file of --tls.", "tls-authorities"),
    MEMBERS(
            "NAMES",
            "The names in the members' certificates, separated by commas. Default: any name.",
            "members",
            "tls-members"),
    ACCEPTING_PLAIN(
            ServerOption.SWITCH,
            "Also accept connections without TLS, while a running cluster changes over.",
            "tls-accepting-plain"),
    ACCESS("FILE", "The rights of clients without a member's certificate. Requires --members.", "access"),
    CONSOLE(
            "HOST:PORT",
            "Serve the console at this address; without an address, on any free port of 127.0.0.1.",
            "console"),
    CONSOLE_SHOW_VALUES(ServerOption.SWITCH, "The console shows stored values too.", "console-show-values"),
    CONSOLE_HOST_NAMES(
            "NAMES",
            "Further names by which a browser addresses the console, separated by commas.",
            "console-host-names"),
    FOUNDING_NODES(
            "N",
            "How many nodes bootstrap a cluster together. Default: the number of contact points.",
            "founding-nodes"),
    PARTITIONS("N", "The number of partitions of a cluster that is bootstrapped. Default: 256.", "partitions"),
    MEMORY(
            "SIZE",
            "Memory for caches and buffers, such as 1GB. Default: up to a quarter of the machine's or container's memory.",
            "memory"),
    LANES("N", "The number of single-threaded executors. Default: by the number of processors.", "lanes"),
    MAX_VALUE_SIZE("SIZE", "The limit for values written through this node. Default: 1MB.", "max-value-size"),
    REQUEST_TIMEOUT("TIME", "The timeout of this node's own requests. Default: 5s.", "request-timeout"),
    START_TIMEOUT("TIME", "How long to wait for the cluster at startup. Default: 2m.", "start-timeout"),
    HINT_BYTES("SIZE", "The limit for all hints on this node. Default: 1GB.", "hint-bytes"),
    HINT_BYTES_PER_TARGET("SIZE", "The limit for the hints of one member. Default: 256MB.", "hint-bytes-per-target"),
    MOVES_AT_ONCE("N", "How many slots move to or from this node at a time. Default: 32.", "moves-at-once"),
    MOVE_BANDWIDTH(
            "SIZE",
            "The data per second for moves and repair, unless 'whorl bandwidth' sets a limit. Default: 256MB.",
            "move-bandwidth"),
    EXCLUDE_AFTER("TIME", "How long a move waits for a dead source node. Default: 30s.", "exclude-after"),
    REMOVE_AFTER("TIME", "Remove members that have been dead for this long. Default: never.", "remove-after"),
    EPHEMERAL(
            ServerOption.SWITCH,
            "This instance will not come back: on SIGTERM, it hands over its data and leaves.",
            "ephemeral"),
    LEAVE_TIMEOUT("TIME", "How long an ephemeral node hands over its data. Default: 20s.", "leave-timeout"),
    REPLACES("NODE", "The id of a permanently lost member that this node replaces.", "replaces"),
    COPY_OF("NAME", "The cluster from which the data directory was copied.", "copy-of"),
    READY_FILE(
            "FILE", "An empty file to create once the next node may be stopped, for a readiness probe.", "ready-file"),
    RESTART_PATIENCE("TIME", "Create the ready file after this time at the latest. Default: 2m.", "restart-patience"),
    LOG_LEVEL("LEVEL", "error, warn, info, debug or trace. Default: info.", "log-level");

    /** The label of an option that is true or false, and takes no value on the command line. */
    private static final String SWITCH = "";

    private final String label;
    private final String description;
    private final List<String> names;

    ServerOption(String label, String description, String... names) {
        this.label = label;
        this.description = description;
        this.names = List.of(names);
    }

    /**
     * Returns the option for the name of a property or an environment variable. As in Spring Boot, case and separators
     * do not matter: {@code contact-points}, {@code whorl.contactPoints} and {@code WHORL_CONTACT_POINTS} are the same.
     */
    static Optional<ServerOption> named(String name) {
        String wanted = normalize(name.replaceFirst("(?i)^whorl[._]", ""));
        return Stream.of(values())
                .filter(option ->
                        option.names.stream().map(ServerOption::normalize).anyMatch(wanted::equals))
                .findFirst();
    }

    private static String normalize(String name) {
        return name.replaceAll("[-._]", "").toLowerCase(Locale.ROOT);
    }

    String flag() {
        return "--" + names.get(0);
    }

    /** Returns the definition of the flag. Its value stays text, so that all sources of an option are parsed alike. */
    OptionSpec toSpec() {
        OptionSpec.Builder spec = OptionSpec.builder(
                        names.stream().map(name -> "--" + name).toArray(String[]::new))
                .description(description);
        if (label.equals(SWITCH)) {
            return spec.type(boolean.class).build();
        } else if (this == CONSOLE) {
            spec.arity("0..1").fallbackValue(ConsoleSettings.DEFAULT_ADDRESS);
        }
        return spec.type(String.class).paramLabel(label).build();
    }
}
