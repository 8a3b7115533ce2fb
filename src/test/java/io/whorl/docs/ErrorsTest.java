package io.whorl.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that docs/reference/messages.md lists exactly the exceptions of the API, and quotes real messages. */
class ErrorsTest {
    @Test
    void every_exception_is_explained() {
        List<String> exceptions = Repository.javaSources().stream()
                .map(source -> Repository.ROOT.relativize(source).toString().replace('\\', '/'))
                .filter(source -> source.matches("core/src/main/java/io/whorl/api/\\w+Exception\\.java"))
                .map(source -> source.replaceAll(".*/|\\.java", ""))
                .filter(name -> !name.equals("WhorlException"))
                .toList();
        List<String> explained = Pattern.compile("(?m)^\\| `(\\w+Exception)` \\|")
                .matcher(Repository.read("docs/reference/messages.md").split("\n## Programming errors\n")[0])
                .results()
                .map(match -> match.group(1))
                .toList();

        assertThat(exceptions).hasSizeGreaterThan(10);
        assertThat(explained).containsExactlyInAnyOrderElementsOf(exceptions);
    }

    /** In a quoted message, an ellipsis replaces a variable part such as a node id. */
    @Test
    void every_quoted_start_failure_occurs_in_the_sources() {
        String sources = Repository.sentences();
        List<String> quoted = Repository.read("docs/reference/messages.md")
                .split("\n## When a start fails\n")[1]
                .split("\n## ")[0]
                .lines()
                .filter(line -> line.startsWith("| `"))
                .flatMap(line -> Pattern.compile("`([^`]+)`")
                        .matcher(line.split("\\|")[1])
                        .results())
                .flatMap(match -> Stream.of(match.group(1).split("…")))
                .map(String::strip)
                .filter(text -> text.length() > 8)
                .toList();

        assertThat(quoted).hasSizeGreaterThan(8);
        assertThat(quoted).filteredOn(text -> !sources.contains(text)).isEmpty();
    }
}
