package io.whorl.benchmarks.grow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeptLoadTest {
    @TempDir
    Path nodes;

    @TempDir
    Path kept;

    @Test
    void a_run_on_a_restored_copy_does_not_change_the_kept_files(@TempDir Path first, @TempDir Path second)
            throws IOException {
        Files.writeString(nodes.resolve("1.sst"), "table");
        Files.writeString(nodes.resolve("2.log"), "log");
        assertThat(KeptLoad.find(options("50"))).isEmpty();
        KeptLoad saved = save();
        assertThat(KeptLoad.find(options("50"))).contains(saved);

        saved.restore(first);
        Files.delete(first.resolve("1.sst"));
        Files.writeString(first.resolve("2.log"), "changed");
        saved.restore(second);

        assertThat(second.resolve("1.sst")).hasContent("table");
        assertThat(second.resolve("2.log")).hasContent("log");
    }

    @Test
    void rejects_a_load_of_another_size() throws IOException {
        save();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeptLoad.find(options("60")))
                .withMessageContaining("was loaded with --mb 50");
    }

    @Test
    void rejects_a_directory_with_other_files() throws IOException {
        Files.writeString(kept.resolve("notes.txt"), "");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeptLoad.find(options("50")))
                .withMessageContaining("has other files");
    }

    private KeptLoad save() throws IOException {
        KeptLoad load = new KeptLoad(kept, List.of("127.0.0.1:0"), 10.5);
        load.save(nodes, options("50"));
        return load;
    }

    private GrowOptions options(String megabytes) {
        return GrowOptions.parse("--mb", megabytes, "--keep", kept.toString());
    }
}
