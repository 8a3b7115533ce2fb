package io.whorl.examples.sessions;

import io.whorl.testkit.TestCluster;
import java.io.PrintStream;
import java.time.Duration;
import java.util.UUID;

/**
 * Logs two visitors in on three servers and then kills one server. The visitor who keeps clicking stays logged in,
 * whichever server handles the requests. The idle visitor is logged out on all servers.
 */
public final class Sessions {
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(30);

    private Sessions() {}

    /**
     * Runs the example.
     *
     * @param arguments ignored
     */
    public static void main(String[] arguments) {
        run(System.out);
    }

    /** Runs the example and prints each step to {@code out}. */
    static void run(PrintStream out) {
        try (TestCluster cluster = TestCluster.start(3)) {
            SessionStore first = new SessionStore(cluster.node(0), IDLE_TIMEOUT);
            SessionStore second = new SessionStore(cluster.node(1), IDLE_TIMEOUT);
            SessionStore third = new SessionStore(cluster.node(2), IDLE_TIMEOUT);

            UUID alice = third.login("alice");
            UUID bob = third.login("bob");
            cluster.crash(2);
            out.println("Alice and Bob have logged in on the third server, which is then killed");

            cluster.advance(Duration.ofMinutes(20));
            out.println("After 20 minutes, Alice clicks on the first server: "
                    + first.click(alice).orElse("no session"));
            out.println(
                    "Bob's session on the second server: " + second.user(bob).orElse("no session"));

            cluster.advance(Duration.ofMinutes(20));
            out.println("After 40 minutes, Alice clicks on the second server: "
                    + second.click(alice).orElse("no session"));
            out.println("Bob clicks on the first server: " + first.click(bob).orElse("no session"));
        }
    }
}
