package io.whorl.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.whorl.core.meter.RequestMeters;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MetricsTest {
    private final RequestMeters requests = new RequestMeters();

    private Metrics metrics(Map<String, Long> counters, Map<String, Long> gauges) {
        return new Metrics(requests.snapshot(), new TreeMap<>(counters), new TreeMap<>(gauges));
    }

    @Test
    void every_metric_has_a_name() {
        requests.record(RequestKind.PUT, RequestResult.OK, 1_000);
        requests.record(RequestKind.PUT, RequestResult.TIMED_OUT, 1_000);
        Metrics metrics = metrics(Map.of("hints_kept", 7L), Map.of("replicas", 9L));

        Map<String, Long> all = new TreeMap<>();
        metrics.forEach((name, value) -> all.put(name, value));

        assertThat(all)
                .hasSize(RequestKind.values().length * (RequestResult.values().length + 5) + 2)
                .containsEntry("requests.put.ok", 1L)
                .containsEntry("requests.put.timed_out", 1L)
                .containsEntry("requests.get.ok", 0L)
                .containsEntry("latency.put.max", 1_000L)
                .containsEntry("counter.hints_kept", 7L)
                .containsEntry("gauge.replicas", 9L);
        assertThat(metrics.value("counter.hints_kept")).isEqualTo(OptionalLong.of(7));
        assertThat(metrics.value("counter.nothing")).isEmpty();
        assertThat(metrics.requests(RequestKind.PUT).total()).isEqualTo(2);
        assertThat(metrics.requests(RequestKind.PUT).failed()).isEqualTo(1);
    }

    @Test
    void since_returns_the_metrics_between_two_snapshots() {
        requests.record(RequestKind.GET, RequestResult.OK, 5_000_000);
        Metrics before = metrics(Map.of("a", 1L), Map.of("g", 5L));
        requests.record(RequestKind.GET, RequestResult.OK, 1_000);
        requests.record(RequestKind.GET, RequestResult.OVERLOADED, 0);
        Metrics between = metrics(Map.of("a", 4L, "b", 2L), Map.of("g", 3L)).since(before);

        assertThat(between.value("requests.get.ok")).hasValue(1);
        assertThat(between.value("requests.get.overloaded")).hasValue(1);
        assertThat(between.value("latency.get.max").orElseThrow()).isBetween(1_000L, 1_032L);
        assertThat(between.value("counter.a")).hasValue(3);
        assertThat(between.value("counter.b")).hasValue(2);
        assertThat(between.value("gauge.g")).hasValue(3);
    }

    @Test
    void formats_the_metrics_as_log_lines() {
        requests.record(RequestKind.DELETE, RequestResult.OK, 1_500_000);
        requests.record(RequestKind.DELETE, RequestResult.QUORUM_UNAVAILABLE, 0);
        Metrics metrics = metrics(Map.of("a", 0L, "b", 2L), Map.of("g", 0L));

        assertThat(metrics.lines())
                .contains("delete: ok=1 quorum_unavailable=1"
                        + " p50=1.500ms p90=1.500ms p99=1.500ms p99.9=1.500ms max=1.500ms")
                .contains("gauges: g=0")
                .contains("counters: b=2 (all others zero)")
                .hasSize(RequestKind.values().length + 2);
        assertThat(metrics).hasToString(String.join("\n", metrics.lines()));
        assertThat(metrics(Map.of("a", 0L), Map.of()).lines()).contains("counters: all zero");
    }

    @Test
    void rejects_a_map_that_lacks_a_request_kind() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Metrics(Map.of(), new TreeMap<>(), new TreeMap<>()))
                .withMessageContaining("GET");
    }

    @Test
    void every_request_exception_has_its_own_result() throws Exception {
        List<Class<?>> failures = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("src", "main", "java", "io", "whorl", "api"))) {
            for (Path file : files.sorted().toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith("Exception.java")) {
                    failures.add(Class.forName("io.whorl.api." + name.replace(".java", "")));
                }
            }
        }
        failures.removeIf(type -> Modifier.isAbstract(type.getModifiers()));
        failures.remove(StartFailedException.class);
        // Thrown by cluster operations, never by a request.
        failures.remove(ChangeRefusedException.class);
        // Thrown by bulk calls, in which each key counts as a request.
        failures.remove(PartialFailureException.class);
        // Thrown by a lock, which makes several requests while it waits.
        failures.remove(LockHeldException.class);
        // Thrown by a view, whose reads are not requests.
        failures.remove(ViewTooLargeException.class);
        assertThat(failures).hasSize(14);

        Set<RequestResult> results = EnumSet.noneOf(RequestResult.class);
        for (Class<?> type : failures) {
            RequestResult result = RequestResult.of(instance(type));
            assertThat(result).as(type.getName()).isNotIn(RequestResult.OK, RequestResult.CALLER_FAILED);
            results.add(result);
        }
        // KeyTooLargeException and ValueTooLargeException share one result.
        assertThat(results).hasSize(failures.size() - 1);
        assertThat(RequestResult.of(new IllegalStateException("x"))).isEqualTo(RequestResult.CALLER_FAILED);
    }

    private static Throwable instance(Class<?> type) throws ReflectiveOperationException {
        if (type == CodecException.class) {
            return new CodecException(Outcome.NOT_APPLIED, "", null);
        }
        var constructor = Arrays.stream(type.getConstructors())
                .min(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow();
        Object[] arguments = new Object[constructor.getParameterCount()];
        for (int i = 0; i < arguments.length; i++) {
            Class<?> parameter = constructor.getParameterTypes()[i];
            arguments[i] = parameter == int.class ? (Object) 1 : parameter == long.class ? (Object) 1L : null;
        }
        return (Throwable) constructor.newInstance(arguments);
    }
}
