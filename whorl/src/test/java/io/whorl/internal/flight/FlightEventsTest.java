package io.whorl.internal.flight;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.support.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlightEventsTest {
    @TempDir
    Path directory;

    @Test
    void a_recording_contains_slow_requests_and_node_events() throws IOException {
        String id;
        List<RecordedEvent> events;
        try (Recording recording = new Recording()) {
            recording.enable("whorl.Request");
            recording.enable("whorl.NodeEvent");
            recording.start();
            try (Whorl node = Whorl.builder().requestTimeout(Waits.LIMIT).start()) {
                id = node.nodeId();
                Bucket<String, String> carts = node.bucket("carts", Codec.utf8(), Codec.utf8());
                carts.update("alice", old -> slowly(() -> "book"));
            }
            recording.stop();
            Path file = directory.resolve("node.jfr");
            recording.dump(file);
            events = RecordingFile.readAllEvents(file);
        }

        assertThat(events)
                .filteredOn(event -> event.getEventType().getName().equals("whorl.Request"))
                .anySatisfy(event -> {
                    assertThat(event.getString("node")).isEqualTo(id);
                    assertThat(event.getString("kind")).isEqualTo("update");
                    assertThat(event.getString("result")).isEqualTo("ok");
                    assertThat(event.getDuration("taken")).isGreaterThanOrEqualTo(Duration.ofMillis(20));
                })
                .allSatisfy(
                        event -> assertThat(event.getDuration("taken")).isGreaterThanOrEqualTo(Duration.ofMillis(20)));
        assertThat(events)
                .filteredOn(event -> event.getEventType().getName().equals("whorl.NodeEvent"))
                .extracting(event -> event.getString("event"))
                .endsWith("NodeStopped");
    }

    /** Returns the value after enough time for the request to count as slow. */
    private static String slowly(Supplier<String> value) {
        long began = System.nanoTime();
        while (System.nanoTime() - began < FlightEvents.SLOW_NANOS) {
            Thread.onSpinWait();
        }
        return value.get();
    }
}
