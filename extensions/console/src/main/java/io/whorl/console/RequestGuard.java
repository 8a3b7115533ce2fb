package io.whorl.console;

import com.sun.net.httpserver.HttpExchange;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which requests the console serves. A request needs the token as the first segment of its path, so the page's
 * relative links carry it without a cookie. A request must also name this host: a web site can point its own name at
 * the loopback address (DNS rebinding), but the browser then still sends that name.
 */
final class RequestGuard {
    private static final int TOKEN_BYTES = 16;
    private static final Pattern HOST_AND_PORT = Pattern.compile("(?:\\[([^\\]]+)]|([^:\\[\\]]+))(?::\\d{1,5})?");

    private final String rootPath;
    private final Set<String> hostNames = new HashSet<>(List.of("localhost", "127.0.0.1", "::1"));

    RequestGuard(List<String> furtherHostNames) {
        byte[] token = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(token);
        this.rootPath = "/" + HexFormat.of().formatHex(token) + "/";
        furtherHostNames.forEach(
                name -> hostNames.add(name.toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "")));
    }

    /** Returns the path of the page, which consists of the token. */
    String rootPath() {
        return rootPath;
    }

    /** Returns the part of the request's path after the token, or throws {@link RequestRejection}. */
    String admit(HttpExchange exchange) {
        if (!namesThisHost(exchange)) {
            throw new RequestRejection(
                    403, "This console does not answer to that host name. Open the address that it printed.");
        }
        String path = Objects.requireNonNullElse(exchange.getRequestURI().getRawPath(), "");
        // Compared in constant time.
        if (MessageDigest.isEqual(bytes(rootPath), bytes(path + "/"))) {
            // The page's links need the final slash. The location is relative, because a proxy may add a prefix.
            exchange.getResponseHeaders().set("Location", rootPath.substring(1));
            throw new RequestRejection(302, "The address of the console ends with a slash.");
        }
        if (path.length() < rootPath.length()
                || !MessageDigest.isEqual(bytes(rootPath), bytes(path.substring(0, rootPath.length())))) {
            throw new RequestRejection(
                    403,
                    "The token is missing or wrong. Open the whole address that the console printed; it changes at every start.");
        }
        if (!exchange.getRequestMethod().equals("GET")) {
            exchange.getResponseHeaders().set("Allow", "GET");
            throw new RequestRejection(405, "The console only reads, so it accepts only GET.");
        }
        return path.substring(rootPath.length());
    }

    /** Ignores the port, which a tunnel changes. */
    private boolean namesThisHost(HttpExchange exchange) {
        List<String> headers = exchange.getRequestHeaders().getOrDefault("Host", List.of());
        Matcher header = HOST_AND_PORT.matcher(headers.size() == 1 ? headers.get(0) : "");
        if (!header.matches()) {
            return false;
        }
        String name =
                Objects.requireNonNullElse(header.group(1), header.group(2)).toLowerCase(Locale.ROOT);
        return hostNames.contains(name)
                || name.equals(exchange.getLocalAddress().getAddress().getHostAddress());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
