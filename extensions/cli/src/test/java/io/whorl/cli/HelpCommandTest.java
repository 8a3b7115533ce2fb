package io.whorl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.cli.CommandRunner.Printed;
import java.util.List;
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
    void says_briefly_where_options_belong() {
        for (Printed printed : List.of(whorl.run("--timeout", "60", "status"), whorl.run("bucket", "--json", "list"))) {
            assertThat(printed.code()).isEqualTo(2);
            assertThat(printed.err()).contains("Options follow the command").hasLineCount(3);
        }
    }

    @Test
    void tells_a_value_with_a_dash_from_a_mistyped_option() {
        assertThat(whorl.run("put", "carts", "alice", "-param").err()).contains("then --, then the arguments");
        assertThat(whorl.run("put", "carts", "alice", "--if-absnet").err())
                .contains("--if-absent")
                .doesNotContain("then --,");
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
