package io.whorl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.cli.CommandRunner.Printed;
import org.junit.jupiter.api.Test;

/** Tests the commands that need no cluster because they only explain. */
class HelpCommandTest {
    private final CommandRunner whorl = CommandRunner.with();

    @Test
    void describes_a_nested_command() {
        assertThat(whorl.out("help", "bucket", "create"))
                .startsWith("Usage: whorl bucket create")
                .contains("--fsync");
        assertThat(whorl.out("help")).contains("Commands:", "wait", "serve");
        assertThat(whorl.run("help", "bucket", "make"))
                .isEqualTo(new Printed(
                        2, "", "whorl: there is no command 'whorl bucket make'; 'whorl help' lists the commands\n"));
    }

    @Test
    void suggests_a_command_for_a_typo() {
        assertThat(whorl.run("stauts"))
                .matches(printed -> printed.code() == 2 && printed.err().contains("status"));
    }

    @Test
    void the_client_says_which_jar_serves() {
        Printed printed = whorl.run("serve", "--data", "here");

        assertThat(printed.code()).isEqualTo(2);
        assertThat(printed.err()).contains("java -jar whorl-server.jar serve");
    }

    @Test
    void the_completion_script_knows_nested_commands_and_their_options() {
        assertThat(whorl.out("completion", "bash")).contains("_picocli_whorl_bucket_create", "--last-write-wins");
        assertThat(whorl.out("completion", "zsh")).contains("compinit", "bashcompinit");
    }
}
