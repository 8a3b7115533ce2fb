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
 * Finds the old backups that newer ones do not replace: the last backup of each cluster, and the last one from before
 * each loss that a cluster still reported in its last backup. A schedule goes on backing up and pruning after a cluster
 * has lost keys or has been rebuilt empty, and would otherwise delete the only copy of the data.
 */
final class LastCopies {
    private static final Logger LOG = LoggerFactory.getLogger(Prune.class);

    /** Stands for the cluster of backups that do not record theirs. */
    private static final String UNKNOWN_CLUSTER = "unknown";

    /** Stands for a cluster that had no bucket whose id could identify it. */
    private static final String EMPTY_CLUSTER = "empty";

    private final List<StoredBackup> backups;
    private final String clusterIfUnrecorded;

    /** By cluster, the losses from which all of its kept backups suffer. A cluster without a kept backup is absent. */
    private final Map<String, Set<String>> unrecovered = new HashMap<>();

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

    private void keep(StoredBackup backup) throws IOException {
        Set<String> losses = LossFile.read(backup.directory());
        unrecovered.computeIfAbsent(cluster(backup), first -> losses).retainAll(losses);
    }

    private Optional<String> reasonToKeep(StoredBackup backup) throws IOException {
        String cluster = cluster(backup);
        String current = cluster(backups.get(0));
        if (!unrecovered.containsKey(cluster)) {
            boolean isCertain = !cluster.equals(UNKNOWN_CLUSTER)
                    && !current.equals(UNKNOWN_CLUSTER)
                    && !current.equals(EMPTY_CLUSTER);
            String reason = "the newer backups " + (isCertain ? "are" : "may be")
                    + " of another cluster, such as one that was rebuilt empty. ";
            return backup.keys() == 0 ? Optional.empty() : Optional.of(reason + howToRemove(backup));
        }
        if (LossFile.read(backup.directory()).containsAll(unrecovered.get(cluster))) {
            return Optional.empty();
        }
        return Optional.of("the newer backups lack data that the cluster has lost. "
                + (cluster.equals(current)
                        ? "It is kept until the loss is accepted, and another backup is made"
                        : howToRemove(backup)));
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
