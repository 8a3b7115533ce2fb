package io.whorl.examples.service;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Conflicts;
import io.whorl.api.RequestTimedOutException;
import io.whorl.api.ValueTooLargeException;
import io.whorl.api.WhorlException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves {@code GET} and {@code PUT} of {@code /notes/KEY}, and the readiness probe {@code /ready}. */
final class NoteService {
    private static final String NOTES = "/notes/";
    private static final int THREADS = 16;
    private static final int HTTP_DRAIN_SECONDS = 1;
    private static final Duration READINESS_TIMEOUT = Duration.ofMinutes(2);

    private final Whorl node;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private volatile boolean ready;

    /** The service owns the node and the server from now on. Neither needs to be ready. */
    NoteService(Whorl node, HttpServer server) {
        this.node = node;
        this.server = server;
    }

    /** Starts the HTTP server. The node must be ready. */
    void start() {
        node.defineBucket(
                "notes",
                BucketOptions.builder().conflicts(Conflicts.LAST_WRITE_WINS).build());
        Bucket<String, byte[]> notes = node.bucket("notes", Codec.utf8(), Codec.bytes());
        server.createContext("/ready", exchange -> respond(exchange, ready ? 200 : 503, ""));
        server.createContext(NOTES, exchange -> serveNote(exchange, notes));
        server.setExecutor(threads);
        server.start();
    }

    /**
     * Lets the probe succeed once the platform may stop another instance. An ephemeral node has already waited for that,
     * without a timeout. Other instances keep their disks, so a lost member must not keep them unready for ever.
     */
    void becomeReady(boolean ephemeral) {
        if (!ephemeral) {
            try {
                node.awaitNextMayStop(READINESS_TIMEOUT);
            } catch (RequestTimedOutException e) {
                System.err.println("Ready, although " + e.getMessage());
            }
        }
        ready = true;
    }

    /** Stops the HTTP server, and then the node. The handover of an ephemeral node must not be given a time limit. */
    void stop() {
        ready = false;
        server.stop(HTTP_DRAIN_SECONDS);
        threads.shutdown();
        node.close();
    }

    private void serveNote(HttpExchange exchange, Bucket<String, byte[]> notes) throws IOException {
        String key = exchange.getRequestURI().getPath().substring(NOTES.length());
        try {
            switch (exchange.getRequestMethod()) {
                case "GET" -> {
                    Optional<byte[]> note = notes.get(key);
                    respond(exchange, note.isPresent() ? 200 : 404, note.orElse(new byte[0]));
                }
                case "PUT" -> {
                    // One byte too many is enough for the node to reject the value.
                    notes.put(key, exchange.getRequestBody().readNBytes(node.maxValueSize() + 1));
                    respond(exchange, 204, "");
                }
                default -> respond(exchange, 405, "use GET or PUT");
            }
        } catch (IllegalArgumentException | ValueTooLargeException e) {
            respond(exchange, 400, e.getMessage());
        } catch (WhorlException e) {
            respond(exchange, 503, e.getMessage());
        }
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        respond(exchange, status, text.getBytes(StandardCharsets.UTF_8));
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            if (body.length > 0) {
                exchange.getResponseBody().write(body);
            }
        }
    }
}
