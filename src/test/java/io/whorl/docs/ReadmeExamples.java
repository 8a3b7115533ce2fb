package io.whorl.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Registers;
import io.whorl.api.View;
import io.whorl.testkit.TestCluster;
import java.util.Map;

/** The snippets in README.md, whose complete class is {@link CartExamples}. {@link ExamplesTest} runs them. */
final class ReadmeExamples {
    private ReadmeExamples() {}

    static void transfer(Whorl node, Registers<String, Long> wallets) {
        node.transact(tx -> {
            tx.put(wallets, "alice", tx.get(wallets, "alice").orElse(0L) - 30);
            tx.put(wallets, "bob", tx.get(wallets, "bob").orElse(0L) + 30);
            return null;
        });
    }

    static Map<String, String> view(Bucket<String, String> flags) {
        View<String, String> view = flags.view(); // view.asMap() follows every change
        view.close();
        return view.asMap();
    }

    static void crash(TestCluster cluster, Bucket<String, String> carts) {
        carts.put("alice", "book");
        cluster.crash(2);
        assertThat(carts.get("alice")).contains("book");
    }
}
