package io.whorl.docs;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import java.nio.file.Path;
import java.util.List;
import java.util.Scanner;
import java.util.TreeSet;

public class CartExamples {
    public static void main(String[] args) {
        try (Whorl node = Whorl.builder()
                .listen("127.0.0.1", Integer.parseInt(args[0]))
                .contactPoints("127.0.0.1:7701", "127.0.0.1:7702", "127.0.0.1:7703")
                .dataDirectory(Path.of("data", args[0]))
                .start()) { // the first time, waits for the other two
            System.out.println("ready");
            new Scanner(System.in).forEachRemaining(item -> System.out.println(add(node, item)));
        }
    }

    static String add(Whorl node, String item) {
        Bucket<String, String> carts =
                node.bucket("carts", Codec.utf8(), Codec.utf8()).resolvedBy(CartExamples::union);
        return carts.update("alice", cart -> cart.isEmpty() ? item : union(List.of(cart.get(), item)));
    }

    /** Merges carts, each of which is a list of items such as "book pen". */
    static String union(List<String> carts) {
        String[] items = String.join(" ", carts).split(" ");
        return String.join(" ", new TreeSet<>(List.of(items)));
    }
}
