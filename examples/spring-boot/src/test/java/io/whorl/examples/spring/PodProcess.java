package io.whorl.examples.spring;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One instance of the shop in its own process, which has exactly the environment variables of a pod. */
final class PodProcess {
    private final Process process;
    private final int port;
    private final HttpClient probes = HttpClient.newHttpClient();

    PodProcess(Map<String, Object> environment, int port) throws IOException {
        this.port = port;
        ProcessBuilder builder = new ProcessBuilder(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages",
                "-XX:ActiveProcessorCount=" + Runtime.getRuntime().availableProcessors(),
                "--enable-native-access=ALL-UNNAMED",
                "-classpath",
                System.getProperty("java.class.path"),
                "io.whorl.examples.spring.front.InstanceProcess",
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--spring.main.banner-mode=off",
                "--logging.level.root=error"));
        builder.environment().clear();
        environment.forEach((name, value) -> builder.environment().put(name, value.toString()));
        this.process = builder.redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Returns true if a probe with this path succeeds. */
    boolean passes(String path) {
        if (!process.isAlive()) {
            throw new AssertionError("the process exited with code " + process.exitValue());
        }
        try {
            return send(probes, "GET", path).statusCode() == 200;
        } catch (IOException e) {
            return false; // the server is not listening yet
        }
    }

    HttpResponse<String> send(HttpClient client, String method, String path) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Kills the process with SIGKILL. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }
}
