package io.whorl.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.support.NoWarnings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the three pods of docs/kubernetes.yaml in this process. Each has a node, a web server and a data directory. */
@Tag("slow")
@ExtendWith(NoWarnings.class)
class ShopTest {
    private static final int PODS = 3;
    private static final int BROWSERS = 2;

    /** The number of pods to restart. */
    private static final int RESTARTS = Integer.getInteger("restarts", PODS);

    @TempDir
    Path directory;

    private final ExecutorService threads = Executors.newFixedThreadPool(PODS);
    private final List<Pod> running = new CopyOnWriteArrayList<>();
    private KubernetesManifest manifest;
    private LocalPodLayout layout;

    /** Starts all pods concurrently, because they bootstrap the cluster together. */
    @BeforeEach
    void start_the_pods() throws Exception {
        manifest = new KubernetesManifest();
        layout = LocalPodLayout.allocate(PODS, directory);
        List<Future<?>> starts = new ArrayList<>();
        for (int i = 0; i < PODS; i++) {
            Pod pod = new Pod(layout.environment(manifest, i));
            running.add(pod);
            starts.add(threads.submit(pod::start));
        }
        for (Future<?> start : starts) {
            start.get();
        }
    }

    @AfterEach
    void stop_the_pods() throws IOException {
        threads.shutdownNow();
        running.forEach(Pod::stop);
        layout.close();
    }

    @Test
    void a_rolling_restart_under_load_loses_no_session_and_fails_no_request() throws Exception {
        ReadWriteLock balancer = new ReentrantReadWriteLock(true);
        AtomicBoolean open = new AtomicBoolean(true);
        List<Future<Integer>> carts = new ArrayList<>();
        for (int i = 0; i < BROWSERS; i++) {
            carts.add(threads.submit(new SimulatedVisitor(i, balancer, () -> running, open::get)));
        }

        for (Pod pod : List.copyOf(running).subList(0, RESTARTS)) {
            balancer.writeLock().lock();
            running.remove(pod);
            balancer.writeLock().unlock();
            pod.stop();
            pod.start();
            running.add(pod);
        }
        open.set(false);

        for (Future<Integer> cart : carts) {
            assertThat(cart.get()).isPositive();
        }
        Pod pod = running.get(0);
        for (String probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
            assertThat(get(pod.url() + manifest.path(probe))).contains("\"status\":\"UP\"");
        }
        assertThat(get(pod.managementUrl() + "/actuator/health/whorl")).contains("\"status\":\"UP\"");
        assertThat(get(pod.managementUrl() + "/actuator/prometheus"))
                .containsPattern("whorl_gauge_members\\{.*} 3.0")
                .contains("whorl_requests_total{");
        assertThat(send("POST", pod.url() + "/actuator/whorl/leave").statusCode())
                .as("a visitor cannot remove the node")
                .isEqualTo(404);
        assertThat(get(pod.managementUrl() + "/actuator/whorl")).contains("\"lines\"");
    }

    private static String get(String url) throws Exception {
        HttpResponse<String> response = send("GET", url);
        assertThat(response.statusCode()).as(url).isEqualTo(200);
        return response.body();
    }

    private static HttpResponse<String> send(String method, String url) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
