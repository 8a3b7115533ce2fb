package io.whorl.processes;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.Scan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills a mirror's process with SIGKILL while it writes. The next process must make the spare equal to the source. */
@Tag("slow")
class KilledMirrorTest {
    private static final int KEYS = 1_000;
    private static final int COUNTERS = 20;

    private final SplittableRandom random = new SplittableRandom(7);

    private static Whorl node(int partitions) {
        return Whorl.builder()
                .listen("127.0.0.1", 0)
                .partitions(partitions)
                .requestTimeout(Duration.ofMinutes(1))
                .start();
    }

    private static Bucket<String, String> carts(Whorl node) {
        return node.bucket("carts", Codec.utf8(), Codec.utf8());
    }

    private static Counters<String> visits(Whorl node) {
        return node.counters("visits", Codec.utf8());
    }

    private static <V> Map<String, V> contents(Scan<String, V> scan) {
        return scan.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static ChildProcess start(Whorl source, Whorl spare) throws IOException {
        return ChildProcess.start(List.of(), MirrorProcess.class, source.address(), spare.address());
    }

    private static void awaitCurrent(ChildProcess mirror) {
        mirror.send("await");
        mirror.expect("current");
    }

    private void change(Whorl source, int times) {
        for (int i = 0; i < times; i++) {
            carts(source).put("user-" + random.nextInt(KEYS), "cart " + random.nextLong());
            carts(source).delete("user-" + random.nextInt(KEYS));
            visits(source).add("page-" + random.nextInt(COUNTERS), 1);
        }
    }

    /** The checkpoint's last field is the token. */
    private static boolean hasSavedToken(Whorl spare) {
        return !spare.registers("whorl-mirror", Codec.utf8(), Codec.utf8())
                .get("carts")
                .orElseThrow()
                .value()
                .endsWith(" ");
    }

    @Test
    void the_next_process_ends_equal_with_deletes_and_counters() throws Exception {
        try (Whorl source = node(8);
                Whorl spare = node(16)) {
            carts(source)
                    .putAll(IntStream.range(0, KEYS)
                            .boxed()
                            .collect(Collectors.toMap(i -> "user-" + i, i -> "cart of " + i)));
            visits(source).add("retired page", 3);
            ChildProcess first = start(source, spare);
            try {
                awaitCurrent(first);
                await().until(() -> hasSavedToken(spare));
                change(source, 200);
            } finally {
                first.kill();
            }
            change(source, 200);
            visits(source).delete("retired page");
            assertThat(contents(carts(spare).scan()).keySet())
                    .anyMatch(key -> !carts(source).containsKey(key));

            ChildProcess second = start(source, spare);
            try {
                change(source, 100);
                awaitCurrent(second);
            } finally {
                second.kill();
            }

            assertThat(contents(carts(spare).scan()))
                    .isEqualTo(contents(carts(source).scan()));
            assertThat(contents(visits(spare).scan()))
                    .isEqualTo(contents(visits(source).scan()));
        }
    }
}
