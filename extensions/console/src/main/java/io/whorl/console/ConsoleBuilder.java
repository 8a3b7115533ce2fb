package io.whorl.console;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Configures and starts a {@link Console}. Not thread-safe. */
public final class ConsoleBuilder {
    private static final int MAX_PORT = 65_535;

    private final ClusterSource source;
    private String host = "127.0.0.1";
    private int port;
    private List<String> hostNames = List.of();
    private boolean showValues;

    ConsoleBuilder(ClusterSource source) {
        this.source = source;
    }

    /**
     * Sets the address to listen on. Default: {@code 127.0.0.1}, and any free port.
     *
     * @param port 0 for any free port
     * @throws IllegalArgumentException if the host is blank or the port is out of range
     */
    public ConsoleBuilder listen(String host, int port) {
        if (Objects.requireNonNull(host, "host").isBlank()) {
            throw new IllegalArgumentException(
                    "host must be a name or an IP address, such as 127.0.0.1, but was blank");
        }
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("port must be 0 to " + MAX_PORT + ", but was " + port);
        }
        this.host = host;
        this.port = port;
        return this;
    }

    /**
     * Sets further host names by which a browser may address the console, such as the name of a reverse proxy. The
     * console always accepts the host that it listens on, the IP address at which a request arrives, and the names of
     * the loopback interface.
     */
    public ConsoleBuilder hostNames(String... names) {
        this.hostNames = List.of(names);
        return this;
    }

    /** Sets whether the page shows values. By default it shows only keys, sizes and versions. */
    public ConsoleBuilder showValues(boolean show) {
        this.showValues = show;
        return this;
    }

    /**
     * Starts the console, which the caller must close. Every console gets a token of its own.
     *
     * @throws UncheckedIOException if the address cannot be bound
     */
    public Console start() {
        HttpServer server = bind();
        try {
            List<String> names = new ArrayList<>(hostNames);
            names.add(host);
            RequestGuard guard = new RequestGuard(names);
            InetSocketAddress bound = server.getAddress();
            String reachableHost = bound.getAddress().isAnyLocalAddress() ? "localhost" : host;
            URI uri = new URI("http", null, reachableHost, bound.getPort(), guard.rootPath(), null, null);
            return new Console(source, server, guard, uri, showValues);
        } catch (URISyntaxException e) {
            server.stop(0);
            throw new IllegalArgumentException("'" + host + "' is not valid in a URL; use an IP address", e);
        }
    }

    private HttpServer bind() {
        try {
            return HttpServer.create(new InetSocketAddress(InetAddress.getByName(host), port), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "the console cannot listen on " + host + ":" + port + " (" + e.getMessage()
                            + "); choose another address, or port 0 for any free port",
                    e);
        }
    }
}
