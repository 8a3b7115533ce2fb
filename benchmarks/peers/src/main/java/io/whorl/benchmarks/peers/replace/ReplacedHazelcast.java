package io.whorl.benchmarks.peers.replace;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.Partition;
import com.hazelcast.partition.PartitionService;
import io.whorl.benchmarks.peers.HazelcastConfigs;
import java.time.Duration;
import java.util.List;

/** A Hazelcast member with three copies in memory. It is ready when it owns a partition and the cluster is safe. */
record ReplacedHazelcast(HazelcastInstance member) implements ReplacedInstance {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 100;

    /** @param waitsBeforeJoin whether to keep Hazelcast's default delay, in which it collects further joining members */
    static ReplacedHazelcast start(int port, int contactPort, boolean waitsBeforeJoin) throws InterruptedException {
        Config config = HazelcastConfigs.member(port, List.of(contactPort))
                .setClusterName("replace-" + ProcessHandle.current().pid())
                .setProperty("hazelcast.logging.type", "none");
        if (waitsBeforeJoin) {
            config.getProperties().remove("hazelcast.wait.seconds.before.join");
        }
        HazelcastInstance member = Hazelcast.newHazelcastInstance(config);
        long startNanos = System.nanoTime();
        while (!isReady(member.getPartitionService())) {
            if (System.nanoTime() - startNanos > START_TIMEOUT.toNanos()) {
                member.getLifecycleService().terminate();
                throw new IllegalStateException(
                        "a Hazelcast member was not ready after " + START_TIMEOUT.toSeconds() + " s");
            }
            Thread.sleep(POLL_MILLIS);
        }
        return new ReplacedHazelcast(member);
    }

    private static boolean isReady(PartitionService partitions) {
        boolean isOwner = partitions.getPartitions().stream()
                .map(Partition::getOwner)
                .anyMatch(owner -> owner != null && owner.localMember());
        return isOwner && partitions.isClusterSafe();
    }

    @Override
    public void put(String bucket, int key, byte[] value) {
        member.getMap(bucket).set(key, value);
    }

    @Override
    public boolean contains(String bucket, int key) {
        return member.getMap(bucket).containsKey(key);
    }

    @Override
    public void close() {
        member.shutdown();
    }
}
