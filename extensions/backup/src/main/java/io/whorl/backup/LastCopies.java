package io.whorl.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the old backups that newer ones do not replace: the last backup of each cluster and of each bucket, the last one
 * from before each loss that a cluster still reported in its last backup, and the last one with whole transactions. A
 * schedule goes on backing up and pruning after a bucket was dropped, or a cluster has lost keys or has been rebuilt
 * empty, and would otherwise delete the only copy of the data.
 */
final class LastCopies {
    private static final Logger LOG = LoggerFactory.getLogger(Prune.class);

    /** Stands for the cluster of backups that do not record theirs. */
    private static final String UNKNOWN_CLUSTER = "unknown";

    /** Stands for a cluster that had no bucket whose id could identify it. */
    private static final String EMPTY_CLUSTER = "empty";

    private final List<StoredBackup> backups;
    private final String clusterIfUnrecorded;

    /** The kept backups by cluster. */
    private final Map<String, List<StoredBackup>> kept = new HashMap<>();

    /** @param backups the intact backups that are kept anyway, followed by the old ones; the newest first */
    private LastCopies(List<StoredBackup> backups) {
        this.backups = backups;
        this.clusterIfUnrecorded = guessUnrecordedCluster(backups);
    }

    /**
     * Returns the old backups that must be kept, and logs why.
     *
     * @param kept at least one intact backup, the newest first
     * @param old the older backups, the oldest first
     */
    static List<StoredBackup> among(List<StoredBackup> old, List<StoredBackup> kept) throws IOException {
        List<StoredBackup> backups = new ArrayList<>(kept);
        old.forEach(backup -> backups.add(kept.size(), backup));
        LastCopies copies = new LastCopies(backups);
        for (StoredBackup backup : kept) {
            copies.keep(backup);
        }
        List<StoredBackup> last = new ArrayList<>();
        for (StoredBackup backup : backups.subList(kept.size(), backups.size())) {
            Optional<String> reason = copies.reasonToKeep(backup);
            if (reason.isPresent() && backup.isIntact()) {
                LOG.warn("Prune keeps {}, because {}", backup.directory(), reason.get());
                copies.keep(backup);
                last.add(backup);
            }
        }
        return last;
    }

    /** Backups without a record count as those of the newest backup's cluster, unless most keys have gone since. */
    private static String guessUnrecordedCluster(List<StoredBackup> backups) {
        StoredBackup newest = backups.get(0);
        for (StoredBackup backup : backups) {
            if (recordedCluster(backup).isEmpty()) {
                return backup.keys() > 2 * newest.keys()
                        ? UNKNOWN_CLUSTER
                        : recordedCluster(newest).orElse(UNKNOWN_CLUSTER);
            }
        }
        return UNKNOWN_CLUSTER;
    }

    private static Optional<String> recordedCluster(StoredBackup backup) {
        return backup.manifest().buckets().isEmpty()
                ? Optional.of(EMPTY_CLUSTER)
                : backup.manifest().cluster();
    }

    private String cluster(StoredBackup backup) {
        return recordedCluster(backup).orElse(clusterIfUnrecorded);
    }

    private void keep(StoredBackup backup) {
        kept.computeIfAbsent(cluster(backup), first -> new ArrayList<>()).add(backup);
    }

    private Optional<String> reasonToKeep(StoredBackup backup) throws IOException {
        String cluster = cluster(backup);
        String current = cluster(backups.get(0));
        if (!kept.containsKey(cluster)) {
            boolean isCertain = !cluster.equals(UNKNOWN_CLUSTER)
                    && !current.equals(UNKNOWN_CLUSTER)
                    && !current.equals(EMPTY_CLUSTER);
            String reason = "the newer backups " + (isCertain ? "are" : "may be")
                    + " of another cluster, such as one that was rebuilt empty. ";
            return backup.keys() == 0 ? Optional.empty() : Optional.of(reason + howToRemove(backup));
        }
        for (BackupManifest.SavedBucket bucket : backup.manifest().buckets()) {
            Optional<String> reason = bucket.keys() == 0 ? Optional.empty() : reasonToKeep(backup, bucket);
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }

    private Optional<String> reasonToKeep(StoredBackup backup, BackupManifest.SavedBucket bucket) throws IOException {
        List<StoredBackup> newer = kept.get(cluster(backup)).stream()
                .filter(other -> other.continues(backup, bucket))
                .toList();
        if (newer.isEmpty()) {
            return Optional.of("the newer backups lack all or most keys of its bucket '" + bucket.name()
                    + "', which was dropped, emptied or left out. " + howToRemove(backup));
        }
        Set<String> unrecovered = LossFile.read(newer.get(0).directory());
        for (StoredBackup other : newer) {
            unrecovered.retainAll(LossFile.read(other.directory()));
        }
        if (!LossFile.read(backup.directory()).containsAll(unrecovered)) {
            return Optional.of("the newer backups lack data that the cluster has lost. "
                    + (cluster(backup).equals(cluster(backups.get(0)))
                            ? "It is kept until the loss is accepted, and another backup is made"
                            : howToRemove(backup)));
        }
        if (bucket.options().linearizable()
                && !backup.manifest().mayBeTorn()
                && newer.stream().allMatch(other -> other.manifest().mayBeTorn())) {
            return Optional.of(
                    "the newer backups may contain parts of transactions. It is kept until a backup has paused transactions, which needs the right operate");
        }
        return Optional.empty();
    }

    private String howToRemove(StoredBackup backup) {
        return backups.stream()
                .filter(other -> other.isBasedOn(backup))
                .findFirst()
                .map(differential -> "Do not delete it yet: the differential backup " + differential.directory()
                        + " needs it. Base further backups on a new full backup")
                .orElse("Once its data is restored or no longer needed, delete that directory by hand");
    }
}
