package io.whorl.core.meter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MetersTest {

    @Test
    @Tag("slow")
    void every_counter_is_counted_and_every_gauge_is_set_by_production_code() {
        List<String> sources = sources();
        assertThat(unused(sources, Counter.values(), "Counter"))
                .as("counters that no production code increments")
                .isEmpty();
        assertThat(unused(sources, Gauge.values(), "Gauge"))
                .as("gauges that no production code sets")
                .isEmpty();
    }

    @Test
    void the_source_scan_detects_an_unused_counter() {
        assertThat(unused(List.of("meters.add(Counter.REFUSED_OVERLOADEDX);"), Counter.values(), "Counter"))
                .hasSize(Counter.values().length);
        assertThat(unused(List.of("meters.add(\n  Counter.REFUSED_OVERLOADED)"), Counter.values(), "Counter"))
                .doesNotContain("REFUSED_OVERLOADED");
    }

    @Test
    void names_are_derived_from_the_constants_and_gauges_are_summed_over_lanes() {
        Meters meters = new Meters(2);
        meters.add(Counter.REFUSED_OVERLOADED);
        meters.add(Counter.REFUSED_OVERLOADED, 4);
        meters.lane(0).set(Gauge.REPLICAS, 3);
        meters.lane(1).set(Gauge.REPLICAS, 4);
        meters.lane(1).set(Gauge.REPLICAS, 5);
        assertThat(meters.counters()).containsEntry("refused_overloaded", 5L).hasSize(Counter.values().length);
        assertThat(meters.gauges()).containsEntry("replicas", 8L).hasSize(Gauge.values().length);
    }

    private static List<String> unused(List<String> sources, Enum<?>[] constants, String type) {
        Pattern use = Pattern.compile("\\b" + type + "\\.(\\w+)");
        Set<String> used = sources.stream()
                .flatMap(source -> use.matcher(source).results())
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
        return Arrays.stream(constants)
                .map(Enum::name)
                .filter(name -> !used.contains(name))
                .toList();
    }

    /** Returns the sources of core and of the host, which runs the followers. */
    private static List<String> sources() {
        return Stream.of("core", "whorl")
                .flatMap(module -> sources(module).stream())
                .toList();
    }

    private static List<String> sources(String module) {
        try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .map(MetersTest::read)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list the sources", e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
