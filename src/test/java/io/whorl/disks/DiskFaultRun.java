package io.whorl.disks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** One seed of {@link DiskFaultsTest}. The seed chooses the data and the faults, but not the timing of threads. */
final class DiskFaultRun {

    private final int seed;
    private final SplittableRandom random;
    private final DiskCluster cluster;
    private final CheckedLoad load;
    private final List<String> faults = new ArrayList<>();

    DiskFaultRun(int seed, Path root) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.cluster = new DiskCluster(root);
        this.load = new CheckedLoad(cluster, random.split());
    }

    /** Returns a description of the faults, or throws if the cluster has not recovered from them. */
    String run() {
        try (cluster) {
            cluster.bootstrap();
            load.run(0, 120);
            // The first seeds, which every build runs, are the shortest.
            for (int i = 0; i <= seed / FullDisks.Remedy.values().length % 3; i++) {
                damage(random.nextInt(DiskCluster.FOUNDERS));
            }
            fill();
            return toString();
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(this + "; nodes stopped with " + cluster.stops(), e);
        }
    }

    private void damage(int victim) throws IOException {
        int other = (victim + 1) % DiskCluster.FOUNDERS;
        Path directory = cluster.directory(victim);
        // A start writes a table file for each column family.
        if (random.nextBoolean()) {
            cluster.stop(victim);
            cluster.start(victim);
            cluster.awaitHealthy();
        }
        load.run(victim, 30);

        boolean isRunning = random.nextInt(3) == 0;
        if (!isRunning) {
            cluster.stop(victim);
        }
        faults.add((seed % 4 == 3
                        ? FileDamage.deleteAnyTable(directory, random.split())
                        : FileDamage.inflictOnAny(directory, random.split()))
                + " of " + (isRunning ? "running" : "stopped") + " node " + victim);
        load.run(other, isRunning ? 200 : 20);

        cluster.stop(victim);
        makeScrubDue(directory);
        cluster.start(victim);
        if (random.nextBoolean()) {
            load.verify(victim);
        }
        cluster.eventually("the repair", () -> {
            cluster.deleteDamagedFiles();
            cluster.assertHealthy();
            FileDamage.assertGone(directory);
            load.assertFullyReplicated();
            cluster.assertHealthy();
        });
        // Every quorum now needs the node that was damaged.
        cluster.stop(other);
        load.verify(victim);
        cluster.start(other);
        cluster.awaitHealthy();
    }

    static void makeScrubDue(Path directory) {
        directory
                .resolve("rocks/SCRUBBED")
                .toFile()
                .setLastModified(Instant.now().minus(Duration.ofDays(7)).toEpochMilli());
    }

    private void fill() throws IOException {
        FullDisks.Remedy remedy = FullDisks.Remedy.values()[seed % FullDisks.Remedy.values().length];
        faults.add("full until " + remedy);
        FullDisks disks = new FullDisks(cluster, remedy, random.split());
        disks.fill();
        disks.makeRoom();
        load.run(1, 20);
        cluster.eventually("three copies", load::assertFullyReplicated);
        load.verify(2);
    }

    @Override
    public String toString() {
        return "seed " + seed + ": " + String.join(", ", faults);
    }
}
