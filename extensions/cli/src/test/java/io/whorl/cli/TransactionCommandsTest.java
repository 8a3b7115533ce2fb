package io.whorl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.api.Registers;
import io.whorl.testkit.TestCluster;
import org.junit.jupiter.api.Test;

/** Tests what the commands say about transactions. */
class TransactionCommandsTest {
    @Test
    void status_counts_transactions_and_accept_loss_knows_their_hidden_bucket() {
        try (TestCluster cluster = TestCluster.builder(1).overTcp().start()) {
            Whorl node = cluster.node(0);
            CommandRunner whorl = CommandRunner.with("--at", node.address(), "--cluster", "test", "--timeout", "120");
            Registers<String, Long> wallets = node.registers("wallets", Codec.utf8(), Codec.int64());
            assertThat(whorl.run("status").out()).doesNotContain("transactions");

            node.transact(tx -> {
                tx.put(wallets, "alice", 1L);
                tx.put(wallets, "bob", 1L);
                return null;
            });

            assertThat(whorl.run("status").out()).contains("1 committed, 0 conflicts, 0 aborted as stalled");
            assertThat(whorl.run("bucket", "list").out()).contains("wallets").doesNotContain("whorl-transactions");
            assertThat(whorl.run("accept-loss", node.address(), "whorl-transactions")
                            .err())
                    .contains("partly applied");
        }
    }
}
