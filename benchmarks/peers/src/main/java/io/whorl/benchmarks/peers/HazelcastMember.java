package io.whorl.benchmarks.peers;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import java.time.Duration;
import java.util.List;

/** Starts a Hazelcast member whose peers run in other processes. */
public final class HazelcastMember {
    private static final long POLL_MILLIS = 100;

    private HazelcastMember() {}

    /** Starts the member on its port, and returns when the members on all ports have joined. */
    public static HazelcastInstance start(int port, List<Integer> ports, Duration timeout) throws InterruptedException {
        HazelcastInstance member = Hazelcast.newHazelcastInstance(HazelcastConfigs.member(port, ports));
        long startNanos = System.nanoTime();
        while (member.getCluster().getMembers().size() < ports.size()) {
            if (System.nanoTime() - startNanos > timeout.toNanos()) {
                throw new IllegalStateException("the Hazelcast members did not form a cluster");
            }
            Thread.sleep(POLL_MILLIS);
        }
        return member;
    }
}
