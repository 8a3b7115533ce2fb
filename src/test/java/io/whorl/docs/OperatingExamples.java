package io.whorl.docs;

import io.whorl.MemoryBudget;
import io.whorl.Tls;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.api.ClusterPlan;
import io.whorl.api.Metrics;
import io.whorl.api.Subscription;
import io.whorl.console.Console;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import javax.net.ssl.SSLContext;

/** The Java examples in docs/operating. {@link ExamplesTest} runs those that do not need real host addresses. */
final class OperatingExamples {
    private OperatingExamples() {}

    /** Represents the application's metrics library. */
    interface Registry {
        void report(String name, long value);
    }

    static Whorl memberOfThree() {
        Whorl node = Whorl.builder()
                .clusterName("shop")
                .listen("127.0.0.1", 7701)
                .contactPoints("127.0.0.1:7701", "127.0.0.1:7702", "127.0.0.1:7703")
                .dataDirectory(Path.of("data/n1"))
                .start(); // waits until all three have found each other
        return node;
    }

    static Whorl configuredNode() {
        Whorl node = Whorl.builder()
                .clusterName("shop")
                .listen("0.0.0.0", 7701)
                .advertise("shop-1.internal", 7701)
                .contactPoints("shop-1.internal:7701", "shop-2.internal:7701", "shop-3.internal:7701")
                .dataDirectory(Path.of("/var/lib/shop/whorl"))
                .zone("berlin-a")
                .memory(MemoryBudget.of(256L << 20))
                .start();
        return node;
    }

    static List<Tls> tlsConfigurations(WhorlBuilder builder, SSLContext sslContext) {
        Tls singleFile = Tls.pem(Path.of("/etc/shop/whorl.pem")); // key and certificates; can be the same on all nodes

        Tls separateFiles = Tls.pem(Path.of("tls.crt"), Path.of("tls.key")) // as cert-manager writes them
                .authorities(Path.of("ca.crt"))
                .members("*.nodes.shop.internal", "spiffe://shop/node/*");

        Tls ownContext = Tls.context(() -> sslContext); // called for each connection

        builder.listen("10.0.0.1", 7701).tls(singleFile);
        return List.of(singleFile, separateFiles, ownContext);
    }

    static Whorl copiedNode() {
        Whorl node = Whorl.builder()
                .clusterName("shop-rehearsal") // must differ from the original's name
                .copyOf("shop") // the cluster that the directory was copied from
                .listen("10.1.0.1", 7701)
                .contactPoints("10.1.0.1:7701", "10.1.0.2:7701", "10.1.0.3:7701")
                .dataDirectory(Path.of("copied/n1"))
                .start();
        return node;
    }

    static void watch(Whorl node) {
        Subscription subscription = node.subscribe(event -> System.out.println(event));
        if (!node.status().isHealthy()) {
            System.out.println(node.status()); // members and their liveness, hints, lag, quarantined replicas
        }
        node.metrics().forEach((name, value) -> System.out.println(name + " " + value));
        subscription.close();
    }

    static Metrics report(Whorl node, Metrics earlier, Registry registry) {
        Metrics before = earlier;
        Metrics now = node.metrics();
        now.since(before).forEach((name, value) -> registry.report("whorl." + name, value));
        before = now;
        return before;
    }

    static void awaitNext(Whorl node) {
        node.awaitNextMayStop(Duration.ofMinutes(10)); // on timeout, the exception says what is still pending
    }

    static void plan(Whorl node) {
        ClusterPlan plan = node.planJoin("", 1); // a new node without a zone, with weight 1
        plan.lines().forEach(System.out::println);
    }

    static Whorl fourthNode() {
        Whorl fourth = Whorl.builder()
                .clusterName("shop")
                .listen("127.0.0.1", 7704)
                .contactPoints("127.0.0.1:7701", "127.0.0.1:7702", "127.0.0.1:7703")
                .dataDirectory(Path.of("data/n4"))
                .start(); // joins the cluster, and receives its share of the data in the background
        return fourth;
    }

    static void shrink(Whorl node) {
        System.out.println(node.planLeave()); // the moves, their size, and each node's resulting share
        node.leave(); // transfers all data, and then closes the node
    }

    static void console(Whorl node) {
        Console console = Console.start(node, "127.0.0.1", 0);
        System.out.println(console.uri());
    }

    static void recover(Whorl node) {
        node.recoverFrom(Set.of("3f0c…", "9a41…")); // the ids of all survivors, including this node
    }

    static void acceptLoss(Whorl node) {
        node.acceptLoss("sessions", OptionalInt.empty()); // all of the bucket's quarantined replicas on this node
    }
}
