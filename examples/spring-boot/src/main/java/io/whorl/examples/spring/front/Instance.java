package io.whorl.examples.spring.front;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One instance of the shop, in a process of its own that can be killed and started again. */
final class Instance {
    private final int number;
    private final int webPort;
    private final String nodeAddress;
    private final Path data;
    private Process process;

    Instance(int number, Path directory) throws IOException {
        this.number = number;
        this.webPort = freePort();
        this.nodeAddress = "127.0.0.1:" + freePort();
        this.data = directory.resolve("instance-" + number);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** Where other instances reach its node. */
    String nodeAddress() {
        return nodeAddress;
    }

    /** Where the front reaches its web server. */
    URI web() {
        return URI.create("http://127.0.0.1:" + webPort);
    }

    /** Starts the process, unless it runs. */
    synchronized void start(List<String> cluster) throws IOException {
        if (process != null && process.isAlive()) {
            return;
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-classpath",
                System.getProperty("java.class.path"),
                InstanceProcess.class.getName(),
                "--server.address=127.0.0.1",
                "--server.port=" + webPort,
                "--management.server.port=0",
                "--whorl.listen=" + nodeAddress,
                "--whorl.advertise=" + nodeAddress,
                "--whorl.contact-points=" + String.join(",", cluster),
                "--whorl.data-directory=" + data,
                "--spring.main.banner-mode=off",
                "--logging.level.root=error"));
        process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        System.out.println("Instance " + number + " is process " + process.pid() + ", its node at " + nodeAddress);
    }

    /** Ends the process at once, as {@code kill -9} does. */
    synchronized void kill() {
        process.destroyForcibly().onExit().join();
        System.out.println("Instance " + number + " was killed");
    }
}
