package io.whorl.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionTextTest {
    @TempDir
    private Path home;

    private Path path(String line) {
        return OptionText.ofLine(line)
                .toPath(FileNames.homes(Map.of("HOME", home.toString()), "?").findFirst());
    }

    private Path directoryWithData(String name) throws IOException {
        Path directory = Files.createDirectory(home.resolve(name));
        Files.createFile(directory.resolve("CURRENT"));
        return directory;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
                    store  # the large disk | store
                    store\t#large           | store
                    store ; large           | store
                    store // large          | store
                    store\u00a0             | store
                    "store"                 | store
                    'my store' # it's "big" | my store
                    "store # 1"             | store # 1
                    store#1                 | store#1
                    bob's store             | bob's store
                    D:\\new\\users\\        | D:\\new\\users\\
                    """)
    void a_line_loses_its_quotes_and_its_comment(String line, String text) {
        assertThat(OptionText.ofLine(line).text()).isEqualTo(text);
    }

    @Test
    void an_argument_has_no_comment() {
        assertThat(OptionText.ofArgument("backup #1").text()).isEqualTo("backup #1");
    }

    @Test
    void a_tilde_stands_for_the_home_directory_only_at_the_start() {
        assertThat(path("~")).isEqualTo(home);
        assertThat(path("\"~/store\" # large")).isEqualTo(home.resolve("store"));
        assertThat(path("./~/store")).isEqualTo(Path.of("./~/store"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OptionText.ofLine("~/store")
                        .toPath(FileNames.homes(Map.of(), "?").findFirst()))
                .withMessageContaining("HOME is not set");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
                    ~whorl/store          | only ~/ stands for a home directory
                    $HOME/store           | variables
                    ~/${name}             | variables
                    ~/node-$HOSTNAME      | variables
                    ~/$(POD_NAME)         | variables
                    %APPDATA%\\whorl      | variables
                    "store                | a quote is not part of a pair
                    store"                | a quote is not part of a pair
                    "my" store            | a quote is not part of a pair
                    \u201cstore\u201d     | a quote is not part of a pair
                    ""                    | empty
                    """)
    void rejects_a_name_that_was_meant_for_a_shell(String line, String reason) {
        assertThatIllegalArgumentException().isThrownBy(() -> path(line)).withMessageContaining(reason);
    }

    @Test
    void an_existing_directory_may_look_like_a_variable() throws IOException {
        Path existing = Files.createDirectory(home.resolve("$DISK"));

        assertThat(path("~/$DISK/monday")).isEqualTo(existing.resolve("monday"));
    }

    @Test
    void data_under_the_literal_name_is_never_passed_over() throws IOException {
        Path literal = directoryWithData("store # large");
        assertThat(path(literal.toString())).isEqualTo(literal);

        Path meant = Files.createDirectory(home.resolve("store"));
        assertThat(path(literal.toString())).isEqualTo(literal);

        Files.createFile(meant.resolve("CURRENT"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> path(literal.toString()))
                .withMessageContainingAll("ambiguous", "'" + meant + "'", "'" + literal + "'");
        assertThat(path("'" + literal + "'")).isEqualTo(literal);
        assertThat(path("'" + meant + "'")).isEqualTo(meant);
    }

    @Test
    void an_empty_directory_with_the_literal_name_is_ignored() throws IOException {
        Path literal = Files.createDirectory(home.resolve("store # large"));

        assertThat(path(literal.toString())).isEqualTo(home.resolve("store"));
    }
}
