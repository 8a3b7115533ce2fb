package io.whorl.processes;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link SmallHeapProcess}, which the first {@link OutOfMemoryError} ends. */
@Tag("slow")
class SmallHeapTest {
    @TempDir
    Path directory;

    private void run(String part) throws Exception {
        ChildProcess child = ChildProcess.start(
                List.of("-Xmx128m", "-XX:+ExitOnOutOfMemoryError"),
                System.getProperty("java.class.path"),
                SmallHeapProcess.class.getName(),
                part,
                directory.toString());
        try {
            child.expect("passed");
        } finally {
            child.kill();
        }
    }

    @Test
    void calls_whose_callbacks_wait_are_rejected_before_the_heap_is_full() throws Exception {
        run("callbacks");
    }

    @Test
    void a_map_of_half_the_heap_is_written_or_rejected() throws Exception {
        run("putAll");
    }

    @Test
    void calls_with_more_keys_than_the_heap_holds_are_rejected() throws Exception {
        run("keys");
    }

    @Test
    void views_and_near_caches_share_the_heap() throws Exception {
        run("views");
    }
}
