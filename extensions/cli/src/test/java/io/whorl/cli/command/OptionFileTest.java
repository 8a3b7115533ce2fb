package io.whorl.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OptionFileTest {
    @TempDir
    private Path directory;

    private final List<String> warnings = new ArrayList<>();

    private Map<String, String> read(String text, Charset charset) throws IOException {
        return OptionFile.read(Files.writeString(directory.resolve("options"), text, charset), warnings::add);
    }

    @Test
    void reads_what_editors_and_shells_write() throws IOException {
        String text = "\ufeff# m\u00fcller\r\n! old\r\n; older\r\n\r\n  at = a:1\r\ncluster: shop\r\nzone east";

        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            assertThat(read(text, charset)).isEqualTo(Map.of("at", "a:1", "cluster", "shop", "zone", "east"));
        }
    }

    @Test
    void a_backslash_continues_only_a_list() throws IOException {
        String text = "data=D:\\users\\\n# a,\\\nat=\\\n  a:1,\\\n  b:1\\\n  ,c:1\n";

        assertThat(read(text, StandardCharsets.UTF_8)).isEqualTo(Map.of("data", "D:\\users\\", "at", "a:1,b:1,c:1"));
    }

    @Test
    void warns_of_a_line_that_overrides_a_different_value() throws IOException {
        String text = "# shop\nat=a:1,\\\n  b:1\ndata=d1\nzone=east\n\nzone = east\ndata=d2\n";

        assertThat(read(text, StandardCharsets.UTF_8)).containsEntry("data", "d2");
        assertThat(warnings)
                .containsExactly("lines 4 and 8 of " + directory.resolve("options")
                        + " both set 'data', so line 4 is ignored; remove one of them");
    }

    @Test
    void rejects_an_encoding_that_it_would_have_to_guess() {
        for (Charset charset : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16LE)) {
            assertThatThrownBy(() -> read("data=m\u00fcller", charset)).hasMessageEndingWith("save it as UTF-8");
        }
    }
}
