package io.whorl.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Registers;
import io.whorl.api.Versioned;
import io.whorl.api.View;
import io.whorl.testkit.TestCluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.Scanner;

/** The examples in README.md. {@link ExamplesTest} runs them, except for the one that listens on a fixed port. */
final class ReadmeExamples {
    private ReadmeExamples() {}

    public static void main(String[] args) {
        try (Whorl node = Whorl.builder()
                .listen("127.0.0.1", Integer.parseInt(args[0]))
                .contactPoints("127.0.0.1:7701", "127.0.0.1:7702", "127.0.0.1:7703")
                .dataDirectory(Path.of("data", args[0]))
                .start()) { // the first time, waits for the other two
            Bucket<String, String> carts = node.bucket("carts", Codec.utf8(), Codec.utf8());
            System.out.println("ready");
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                String before = carts.get("alice").orElse("nothing");
                carts.put("alice", input.nextLine());
                System.out.println("replaced " + before);
            }
        }
    }

    static void siblings(Bucket<String, String> carts) {
        Versioned<String> read = carts.fetch("alice");
        carts.put("alice", "lamp"); // another caller
        carts.put("alice", "pen", read.context());
        System.out.println(carts.fetch("alice").values()); // [pen, lamp]
    }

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
