package io.whorl.processes;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.support.ReservedPorts;
import io.whorl.support.Waits;
import io.whorl.transport.wire.Wire;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FaultProxyTest {
    private static final int SHORT_WAIT_MILLIS = 200;
    private static final int TIMEOUT_MILLIS = (int) Waits.LIMIT.toMillis();

    /** One thread per task, because the tasks block on each other. */
    private static final Executor THREADS = task -> new Thread(task).start();

    private final ReservedPorts ports = new ReservedPorts(1);
    private ServerSocket server;
    private ServerSocket other;
    private FaultProxy proxy;

    /** Both ends of a connection from node 1 to node 0, after the hello frame. */
    private record SocketPair(Socket dialer, Socket accepted) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            dialer.close();
            accepted.close();
        }
    }

    @BeforeEach
    void open() throws IOException {
        server = new ServerSocket(ports.port(0), 50, InetAddress.getLoopbackAddress());
        other = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        proxy = new FaultProxy(server.getLocalPort(), other.getLocalPort());
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        server.close();
        other.close();
        ports.close();
    }

    @Test
    void forwards_all_bytes_in_order_in_both_directions_and_then_the_close() throws Exception {
        byte[] request = random(1, 30_000_000);
        byte[] response = random(2, 30_000_000);
        try (SocketPair ends = connect()) {
            CompletableFuture<byte[]> receivedRequest =
                    CompletableFuture.supplyAsync(() -> readToEnd(ends.accepted()), THREADS);
            CompletableFuture<byte[]> receivedResponse =
                    CompletableFuture.supplyAsync(() -> readToEnd(ends.dialer()), THREADS);
            CompletableFuture<Void> writing = CompletableFuture.allOf(
                    CompletableFuture.runAsync(() -> writeAndShutDown(ends.dialer(), request), THREADS),
                    CompletableFuture.runAsync(() -> writeAndShutDown(ends.accepted(), response), THREADS));
            assertThat(writing).succeedsWithin(Waits.LIMIT);
            assertThat(receivedRequest.join()).isEqualTo(request);
            assertThat(receivedResponse.join()).isEqualTo(response);
        }
        await().until(() -> proxy.connections() == 0);
    }

    @Test
    void a_cut_delays_one_direction_until_the_link_heals() throws Exception {
        try (SocketPair ends = connect()) {
            proxy.link(1, 0).cut();
            byte[] held = random(3, 100_000);
            ends.dialer().getOutputStream().write(held);
            ends.accepted().getOutputStream().write(7);
            assertThat(ends.dialer().getInputStream().read()).isEqualTo(7);
            assertNothingArrives(ends.accepted());
            proxy.link(1, 0).heal();
            assertThat(ends.accepted().getInputStream().readNBytes(held.length)).isEqualTo(held);
        }
    }

    @Test
    void a_cut_also_applies_to_connections_that_the_other_node_opened() throws Exception {
        try (SocketPair ends = connect()) {
            proxy.link(0, 1).cut();
            ends.accepted().getOutputStream().write(7);
            ends.dialer().getOutputStream().write(8);
            assertThat(ends.accepted().getInputStream().read()).isEqualTo(8);
            assertNothingArrives(ends.dialer());
            proxy.heal();
            assertThat(ends.dialer().getInputStream().read()).isEqualTo(7);
        }
    }

    @Test
    void a_cut_delays_the_close_of_a_connection() throws Exception {
        try (SocketPair ends = connect()) {
            proxy.link(1, 0).cut();
            ends.dialer().close();
            assertNothingArrives(ends.accepted());
            proxy.heal();
            assertThat(ends.accepted().getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void a_connection_opened_during_a_cut_waits_until_the_link_heals() throws Exception {
        proxy.link(1, 0).cut();
        byte[] hello = helloFrame(proxy.address(1));
        try (Socket dialer = dial(0)) {
            dialer.getOutputStream().write(hello);
            server.setSoTimeout(SHORT_WAIT_MILLIS);
            assertThatThrownBy(() -> server.accept()).isInstanceOf(SocketTimeoutException.class);
            proxy.heal();
            server.setSoTimeout(TIMEOUT_MILLIS);
            try (Socket accepted = server.accept()) {
                accepted.setSoTimeout(TIMEOUT_MILLIS);
                assertThat(accepted.getInputStream().readNBytes(hello.length)).isEqualTo(hello);
            }
        }
    }

    @Test
    void a_delayed_link_preserves_order_and_loses_no_bytes() throws Exception {
        try (SocketPair ends = connect()) {
            proxy.link(1, 0).delay(Duration.ofMillis(SHORT_WAIT_MILLIS));
            byte[] sent = random(4, 2_000_000);
            long start = System.nanoTime();
            CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> writeAndShutDown(ends.dialer(), sent));
            assertThat(ends.accepted().getInputStream().readNBytes(1)).isEqualTo(new byte[] {sent[0]});
            assertThat(System.nanoTime() - start)
                    .as("the delay is a lower bound, even on a slow machine")
                    .isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(SHORT_WAIT_MILLIS));
            byte[] rest = readToEnd(ends.accepted());
            writing.join();
            assertThat(rest.length).isEqualTo(sent.length - 1);
            assertThat(rest[rest.length - 1]).isEqualTo(sent[sent.length - 1]);
        }
    }

    @Test
    void a_reset_closes_both_ends_immediately() throws Exception {
        try (SocketPair ends = connect()) {
            proxy.reset(0, 1);
            assertThatThrownBy(() -> ends.dialer().getInputStream().read())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("Connection reset");
            assertThatThrownBy(() -> ends.accepted().getInputStream().read())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("Connection reset");
        }
        await().until(() -> proxy.connections() == 0);
    }

    @Test
    void forwards_a_reset_from_one_end() throws Exception {
        try (SocketPair ends = connect()) {
            ends.dialer().setSoLinger(true, 0);
            ends.dialer().close();
            assertThatThrownBy(() -> ends.accepted().getInputStream().read())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("Connection reset");
        }
    }

    @Test
    void a_connection_fails_until_the_target_node_listens() throws Exception {
        server.close();
        try (Socket dialer = dial(0)) {
            dialer.getOutputStream().write(helloFrame(proxy.address(1)));
            assertThatThrownBy(() -> dialer.getInputStream().read())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("Connection reset");
        }
        server = new ServerSocket(ports.port(0), 50, InetAddress.getLoopbackAddress());
        try (SocketPair ends = connect()) {
            ends.dialer().getOutputStream().write(5);
            assertThat(ends.accepted().getInputStream().read()).isEqualTo(5);
        }
    }

    @Test
    void closes_a_connection_whose_first_frame_names_no_known_node() throws Exception {
        try (Socket unknownNode = dial(0)) {
            unknownNode.getOutputStream().write(helloFrame("127.0.0.1:1"));
            assertThat(unknownNode.getInputStream().read()).isEqualTo(-1);
        }
        try (Socket noise = dial(0)) {
            noise.getOutputStream().write(new byte[] {-1, -1, -1, -1, 0, 0, 0, 0});
            assertThat(noise.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(proxy.connections()).isZero();
    }

    private SocketPair connect() throws IOException {
        Socket dialer = dial(0);
        byte[] hello = helloFrame(proxy.address(1));
        dialer.getOutputStream().write(hello);
        server.setSoTimeout(TIMEOUT_MILLIS);
        Socket accepted = server.accept();
        accepted.setSoTimeout(TIMEOUT_MILLIS);
        assertThat(accepted.getInputStream().readNBytes(hello.length)).isEqualTo(hello);
        return new SocketPair(dialer, accepted);
    }

    private Socket dial(int node) throws IOException {
        String[] address = proxy.address(node).split(":");
        Socket socket = new Socket(address[0], Integer.parseInt(address[1]));
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private static byte[] helloFrame(String advertised) throws IOException {
        byte[] body = Wire.Handshake.newBuilder()
                .setHello(Wire.Hello.newBuilder().setAddress(advertised))
                .build()
                .toByteArray();
        byte[] payload = new byte[body.length + 1];
        payload[0] = 1;
        System.arraycopy(body, 0, payload, 1, body.length);
        CRC32C checksum = new CRC32C();
        checksum.update(payload);
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(frame);
        out.writeInt(payload.length);
        out.writeInt((int) checksum.getValue());
        out.write(payload);
        return frame.toByteArray();
    }

    private static void assertNothingArrives(Socket socket) throws IOException {
        socket.setSoTimeout(SHORT_WAIT_MILLIS);
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(TIMEOUT_MILLIS);
    }

    private static byte[] random(long seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }

    private static byte[] readToEnd(Socket socket) {
        try {
            return socket.getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void writeAndShutDown(Socket socket, byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            socket.shutdownOutput();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
