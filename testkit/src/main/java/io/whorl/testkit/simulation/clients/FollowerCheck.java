package io.whorl.testkit.simulation.clients;

import io.whorl.core.shard.ReplicaSnapshot;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.Record;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.Probe;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks that what followers keep comes to equal the replicas of a settled cluster (C1, C5). */
record FollowerCheck(Kernel kernel, HostRegistry hosts, ViolationLog violations) {
    /** Covers an absence, a stalled subscriber, a lost query, the timeout of a floor, and a listing. */
    private static final long CATCH_UP_TIMEOUT_NANOS = 240 * Kernel.SECOND;

    /** What one follower keeps of its bucket. */
    interface FollowerCopy {
        /** Returns the number of the bucket. */
        long bucketNumber();

        /** Describes a key that differs from the bucket's records, if there is one. */
        Optional<String> differenceFrom(Map<ByteKey, Record> stored);
    }

    /** Waits until every copy equals its bucket, and reports a violation if that takes too long. */
    void awaitEqual(List<? extends FollowerCopy> copies) {
        Map<Long, Map<ByteKey, Record>> stored = storedRecords();
        long deadline = kernel.now() + CATCH_UP_TIMEOUT_NANOS;
        while (violations.isEmpty() && difference(copies, stored).isPresent() && kernel.now() < deadline) {
            kernel.runUntil(kernel.now() + Kernel.SECOND);
        }
        difference(copies, stored).ifPresent(difference -> violations.add(Checker.FOLLOWER_DIVERGED, difference));
        kernel.probes().hit(Probe.FOLLOWERS_COMPARED);
    }

    private static Optional<String> difference(
            List<? extends FollowerCopy> copies, Map<Long, Map<ByteKey, Record>> stored) {
        return copies.stream()
                .flatMap(
                        copy -> copy.differenceFrom(stored.getOrDefault(copy.bucketNumber(), new TreeMap<>())).stream())
                .findFirst();
    }

    /** Returns the records of each bucket. The replicas of a settled cluster are equal, so any of them will do. */
    private Map<Long, Map<ByteKey, Record>> storedRecords() {
        Map<Long, Map<ByteKey, Record>> stored = new TreeMap<>();
        int[] pending = {hosts.surviving().size()};
        for (SimulatedHost host : hosts.surviving()) {
            host.node().monitor().inspect(replicas -> {
                for (ReplicaSnapshot replica : replicas) {
                    Map<ByteKey, Record> records =
                            stored.computeIfAbsent(replica.replica().bucket(), number -> new TreeMap<>());
                    replica.records().forEach(entry -> records.put(new ByteKey(entry.key()), entry.record()));
                }
                pending[0]--;
            });
        }
        kernel.runUntil(() -> pending[0] == 0, kernel.now() + Kernel.SECOND);
        return stored;
    }
}
