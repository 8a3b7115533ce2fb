package io.whorl.console;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.whorl.support.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExchangeExecutorTest {
    private final ExchangeExecutor executor = new ExchangeExecutor(Thread::new);

    @AfterEach
    void close() {
        executor.close();
    }

    private void letTheTimeLimitPass() {
        executor.closeOverdue(System.nanoTime() + ExchangeExecutor.MAX_TRANSFER_TIME.toNanos());
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /", "GET / HTTP/1.1\r\nHost: a", "POST / HTTP/1.1\r\nContent-Length: 9\r\n\r\n"})
    void closes_a_connection_whose_request_stays_unfinished(String request) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> exchange.getRequestBody().readAllBytes());
        server.setExecutor(executor);
        server.start();
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.getAddress().getPort())) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            socket.setSoTimeout(10);

            await().until(() -> {
                letTheTimeLimitPass();
                return isClosedByPeer(socket);
            });
        } finally {
            server.stop(0);
        }
    }

    private static boolean isClosedByPeer(Socket socket) {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException stillOpen) {
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    @Test
    void a_request_that_waits_for_the_cluster_has_no_time_limit() throws Exception {
        CountDownLatch working = new CountDownLatch(1);
        CompletableFuture<Void> clusterResponds = new CompletableFuture<>();
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        executor.execute(() -> interrupted.complete(executor.betweenTransfers(() -> {
            working.countDown();
            clusterResponds.join();
            return Thread.currentThread().isInterrupted();
        })));
        assertThat(working.await(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();

        letTheTimeLimitPass();
        clusterResponds.complete(null);

        assertThat(interrupted.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isFalse();
    }
}
