package io.whorl.processes;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link SmallHeapProcess}, which the first {@link OutOfMemoryError} ends. */
@Tag("slow")
class SmallHeapTest {
    @TempDir
    Path directory;

    private final List<ChildProcess> children = new ArrayList<>();

    @AfterEach
    void kill_the_processes() throws InterruptedException {
        for (ChildProcess child : children) {
            child.kill();
        }
    }

    private ChildProcess start(String... arguments) throws Exception {
        ChildProcess child = ChildProcess.start(
                List.of("-Xmx128m", "-XX:+ExitOnOutOfMemoryError"),
                System.getProperty("java.class.path"),
                SmallHeapProcess.class.getName(),
                arguments);
        children.add(child);
        return child;
    }

    private void run(String part) throws Exception {
        start(part, directory.toString()).expect("passed");
    }

    /** Each node and client takes its shares of the whole heap, so three that all have backlogs need three processes. */
    @Test
    void gets_whose_callbacks_wait_fill_neither_the_heap_of_a_client_nor_those_of_the_members() throws Exception {
        ChildProcess first = start("member", directory.resolve("first").toString());
        ChildProcess second = start("member", directory.resolve("second").toString(), first.expect("127.0.0.1:"));

        start("client", directory.toString(), second.expect("127.0.0.1:")).expect("passed");

        for (ChildProcess member : List.of(first, second)) {
            member.send("close");
            member.expect("passed");
        }
    }

    @Test
    void calls_whose_callbacks_wait_are_rejected_before_the_heap_is_full() throws Exception {
        run("callbacks");
    }

    @Test
    void bulk_calls_that_fit_in_the_heap_succeed() throws Exception {
        run("bulk");
    }

    @Test
    void bulk_calls_are_rejected_in_time_if_the_application_holds_half_of_the_heap() throws Exception {
        run("loader");
    }

    @Test
    void bulk_calls_encode_each_argument_before_they_take_the_next() throws Exception {
        run("buffer");
    }

    @Test
    void data_in_memory_and_its_view_may_each_take_a_third_of_the_heap() throws Exception {
        run("view");
    }

    @Test
    void views_and_near_caches_share_the_heap() throws Exception {
        run("views");
    }
}
