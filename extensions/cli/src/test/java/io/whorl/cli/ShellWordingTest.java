package io.whorl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.cli.command.ShellWording;
import org.junit.jupiter.api.Test;

class ShellWordingTest {
    @Test
    void replaces_methods_and_exceptions() {
        assertThat(ShellWording.of("set foundingNodes(1), or give the node's peers the same clusterName"))
                .isEqualTo("set --founding-nodes 1, or give the node's peers the same --cluster");
        assertThat(ShellWording.of("cannot read a: java.nio.file.NoSuchFileException: a"))
                .isEqualTo("cannot read a: no such file or directory: a");
        assertThat(ShellWording.of("cannot read a: java.io.IOException: Is a directory"))
                .isEqualTo("cannot read a: Is a directory");
    }

    @Test
    void advises_only_what_a_command_can_do() {
        assertThat(ShellWording.of("maxBytes or keepChanges")).isEqualTo("--max-bytes or --keep-changes");
        for (String ending : new String[] {"", " or a sloppy one"}) {
            assertThat(ShellWording.of("Bring nodes back online, or use a smaller quorum" + ending))
                    .isEqualTo("Bring nodes back online; 'whorl status' shows which are missing");
        }
    }

    @Test
    void leaves_the_users_text_alone() {
        String message = "bucket 'clusterName' has no key \"leave() $1\" in /srv/dataDirectory";

        assertThat(ShellWording.of(message)).isEqualTo(message);
    }
}
