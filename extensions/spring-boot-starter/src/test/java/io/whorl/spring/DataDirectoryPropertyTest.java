package io.whorl.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class DataDirectoryPropertyTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ~/store              | ${user.home}
            "store"              | has quotes
            '/var/store'         | has quotes
            store  # large disk  | a comment
            $HOME/store          | a variable
            `store `             | white space
            """)
    void rejects_the_syntax_of_a_shell(String name, String reason) {
        assertThatThrownBy(() -> DataDirectoryProperty.checked(Path.of(name)))
                .hasMessageContainingAll("whorl.data-directory", name, reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data/whorl", "/srv/my data/node#1", "./~backup", "/home/o'neil/data", "/srv/a$b"})
    void accepts_an_ordinary_name(String name) {
        assertThat(DataDirectoryProperty.checked(Path.of(name))).isEqualTo(Path.of(name));
    }

    @Test
    void keeps_using_a_directory_of_the_literal_name_that_holds_data() throws IOException {
        Path literal = Files.createDirectory(directory.resolve("store # large disk"));
        assertThatThrownBy(() -> DataDirectoryProperty.checked(literal)).hasMessageContaining("a comment");

        Files.createFile(literal.resolve("data"));
        assertThat(DataDirectoryProperty.checked(literal)).isEqualTo(literal);
    }

    @Test
    void an_undefined_variable_fails_the_start_and_creates_nothing() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(WhorlAutoConfiguration.class))
                .withPropertyValues("whorl.data-directory=" + directory + "/${NO_SUCH_VARIABLE}")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessageContainingAll("NO_SUCH_VARIABLE", "not replaced"));

        assertThat(directory).isEmptyDirectory();
    }
}
