package io.whorl.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/**
 * Runs the pods of docs/kubernetes.yaml as processes. One pod loses its volume and restarts empty, and a fourth pod is
 * added.
 */
@Tag("slow")
@Tag("kubernetes")
class LostPodTest {
    private static final int PODS = 3;
    private static final long POLL_INTERVAL_NANOS = 100_000_000L;

    @TempDir
    Path directory;

    private final Map<Integer, PodProcess> pods = new TreeMap<>();
    private final HttpClient browser =
            HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
    private KubernetesManifest manifest;
    private LocalPodLayout layout;

    @BeforeEach
    void lay_out_the_pods() throws IOException {
        manifest = new KubernetesManifest();
        layout = LocalPodLayout.allocate(PODS + 1, directory);
    }

    @AfterEach
    void kill_the_pods() throws IOException {
        pods.values().forEach(PodProcess::kill);
        layout.close();
    }

    private void start(int pod) throws IOException {
        pods.put(pod, new PodProcess(layout.environment(manifest, pod), layout.httpPort(pod)));
    }

    private void awaitReady() {
        for (PodProcess pod : pods.values()) {
            while (!pod.passes(manifest.path("startupProbe")) || !pod.passes(manifest.path("readinessProbe"))) {
                LockSupport.parkNanos(POLL_INTERVAL_NANOS);
            }
        }
    }

    private String send(int pod, String method, String path) throws IOException {
        var response = pods.get(pod).send(browser, method, path);
        assertThat(response.statusCode())
                .as("%s at pod %d: %s", path, pod, response.body())
                .isEqualTo(200);
        return response.body();
    }

    @Test
    void sessions_survive_a_lost_pod_and_are_available_on_a_new_pod() throws IOException {
        for (int pod = 0; pod < PODS; pod++) {
            start(pod);
        }
        awaitReady();
        assertThat(send(0, "POST", "/cart?article=book")).isEqualTo("[\"book\"]");

        pods.remove(1).kill();
        FileSystemUtils.deleteRecursively(layout.volume(1));
        assertThat(send(2, "GET", "/cart")).isEqualTo("[\"book\"]");
        start(1);
        start(PODS);
        awaitReady();
        for (int pod : pods.keySet()) {
            assertThat(send(pod, "GET", "/cart")).isEqualTo("[\"book\"]");
            assertThat(send(pod, "GET", "/ring").split("\"reachable\":true", -1))
                    .hasSize(PODS + 2);
        }
    }
}
