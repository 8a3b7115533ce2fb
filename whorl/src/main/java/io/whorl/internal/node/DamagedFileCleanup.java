package io.whorl.internal.node;

import io.whorl.core.cluster.ReplicaSurvey;
import io.whorl.core.node.Node;
import io.whorl.core.node.NodeMonitor;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Lane;
import io.whorl.core.state.ClusterState;
import io.whorl.core.state.RebalanceProgress;
import io.whorl.core.transfer.ReplicatedWrites;
import io.whorl.core.version.DotSet;
import io.whorl.internal.host.SelfReplacement;
import io.whorl.internal.host.SelfReplacement.DamagedDatabase;
import io.whorl.internal.platform.Platform;
import io.whorl.storage.files.DatabaseFile;
import io.whorl.storage.files.DatabaseFile.FileVerdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the databases that a {@link SelfReplacement} has set aside. It reduces each file to the writes that not all replicas have
 * just reported ({@link ReplicatedWrites}), so a last copy keeps only its own space. Unreadable bytes go last, and only if no write
 * of their database is needed, because they may have its value.
 *
 * <p>A pass over all files consists of steps, each with fresh reports. Passes are repeated as long as anything is kept, since a write
 * may yet reach the replicas or become {@linkplain ObsoleteWrites obsolete}. Runs on the cluster lane, and reduces the files on a
 * thread of its own.
 */
final class DamagedFileCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedFileCleanup.class);
    private static final long POLL_NANOS = 1_000_000_000L;
    private static final long STEP_NANOS = 10_000_000_000L;

    /** Files are deleted one at a time, so that the lane stays responsive. */
    private static final long DELETE_PAUSE_NANOS = 5_000_000L;

    private final SelfReplacement replacement;
    private final Node gateway;
    private final NodeMonitor node;
    private final ReplicaSurvey survey;
    private final Lane lane;
    private final ThreadFactory threads;
    private final CleanupSchedule passes = new CleanupSchedule();
    private final ObsoleteWrites obsolete;

    /** The databases that the current pass has not finished, and the remaining files of the first. */
    private final Deque<DamagedDatabase> databases = new ArrayDeque<>();

    private final Deque<Path> files = new ArrayDeque<>();
    private boolean hasNeededFile;
    private Set<ReplicaId> readable = Set.of();
    private volatile boolean isPassComplete;
    private volatile List<DamagedDatabase> remaining = List.of();
    private volatile boolean keepsLastCopies;
    private volatile boolean isStopped;

    DamagedFileCleanup(SelfReplacement replacement, Node node, Lane lane, Platform platform, ThreadFactory threads) {
        this.replacement = replacement;
        this.gateway = node;
        this.node = node.monitor();
        this.survey = node.dataReports().survey();
        this.lane = lane;
        this.threads = threads;
        this.obsolete = new ObsoleteWrites(node, platform);
    }

    private interface FileTask {
        void run() throws IOException;
    }

    void start() {
        remaining = replacement.damagedDatabases(node.state().orElseThrow().id());
        schedule(0, this::poll);
    }

    /** Callable on any thread. */
    void stop() {
        isStopped = true;
    }

    /** Returns why a damaged database is still on the disk, with whatever was deleted since. Callable on any thread. */
    Optional<String> purgeObstacle() {
        String reason = keepsLastCopies
                ? " may have writes that no other member has. They stay even if their keys are deleted. Delete that directory when you do not need them"
                : " is a damaged database, which stays until the members are known to have its writes. Start any member that is down";
        return remaining.stream()
                .map(DamagedDatabase::path)
                .filter(Files::exists)
                .map(database -> database.getParent() + reason)
                .reduce((first, second) -> first + ". " + second);
    }

    private void schedule(long delayNanos, FileTask task) {
        lane.schedule(delayNanos, () -> {
            try {
                if (!isStopped) {
                    task.run();
                }
            } catch (NoSuchFileException e) {
                LOG.debug("A damaged database was deleted during its cleanup", e);
                abandonPass();
                schedule(POLL_NANOS, this::poll);
            } catch (IOException | UncheckedIOException e) {
                LOG.warn("A damaged database cannot be deleted for now: {}", e.toString());
                abandonPass();
                schedule(passes.endPass(lane.nanoTime(), false), this::poll);
            }
        });
    }

    private void poll() throws IOException {
        ClusterState state = node.state().orElseThrow();
        remaining = replacement.damagedDatabases(state.id());
        boolean isStable = RebalanceProgress.isStable(state);
        if (isStable != passes.isStable() || !remaining.containsAll(databases)) {
            abandonPass();
        }
        passes.setStable(isStable);
        replacement.holdRetirement(!remaining.isEmpty() && passes.holdsRetirement());
        if (!keepsLastCopies && passes.isDecided()) {
            keepsLastCopies = true;
            purgeObstacle().ifPresent(obstacle -> LOG.warn("{}", obstacle));
        }
        if (replacement.deleteDiscardedFile()) {
            schedule(DELETE_PAUSE_NANOS, this::poll);
        } else if (!remaining.isEmpty()) {
            advance(state);
        }
    }

    private void advance(ClusterState state) throws IOException {
        if (!passes.isDue(lane.nanoTime()) || !mayDelete(state)) {
            schedule(POLL_NANOS, this::poll);
        } else if (databases.isEmpty()) {
            remaining.forEach(databases::push);
            beginPass(state);
        } else {
            requestReports(state);
        }
    }

    private void beginPass(ClusterState state) throws IOException {
        isPassComplete = true;
        readable = Set.of();
        obsolete.beginPass();
        if (passes.scansReplicas()) {
            new ReplicaReadCheck(gateway, lane, state, this::onReadChecked).start();
        } else {
            requestReports(state);
        }
    }

    private void onReadChecked(Set<ReplicaId> replicas) {
        readable = replicas;
        schedule(0, this::poll);
    }

    private void abandonPass() {
        databases.clear();
        files.clear();
    }

    private void requestReports(ClusterState state) throws IOException {
        if (files.isEmpty()) {
            files.addAll(DatabaseFile.list(databases.element().path()));
            hasNeededFile = false;
        }
        node.findReplicatedDots(new LaneResults<>(node, lane, reports -> beginStep(reports, state)));
    }

    /** The files stay until the rebuild has ended, unless the rebuild needs their space. An absent member may be damaged. */
    private boolean mayDelete(ClusterState state) {
        return node.dataLosses().isEmpty()
                && (passes.isStable() || node.isStorageFull())
                && RebuildMonitor.allMembersReachable(node, state)
                && survey.arePeersIntact();
    }

    private void beginStep(List<Map<ReplicaId, DotSet>> reports, ClusterState queried) {
        Map<ReplicaId, DotSet> dots = new TreeMap<>();
        reports.forEach(dots::putAll);
        Set<ReplicaId> unread = passes.isStable() ? Set.of() : unreadReplicas(queried);
        unread.forEach(dots::remove);
        isPassComplete &=
                dots.size() == queried.buckets().size() * queried.ring().partitions();
        boolean includesRegisters = unread.stream()
                .noneMatch(replica ->
                        queried.bucket(replica.bucket()).orElseThrow().options().linearizable());
        ReplicatedWrites writes = new ReplicatedWrites(
                node.state().orElseThrow(),
                dots,
                databases.element().lastRetirement(),
                includesRegisters,
                obsolete::examine);
        List<Path> candidates = List.copyOf(files);
        threads.newThread(() -> runStep(candidates, writes)).start();
    }

    private Set<ReplicaId> unreadReplicas(ClusterState state) {
        Set<ReplicaId> replicas = ReplicaReadCheck.replicasToRead(state);
        replicas.removeAll(readable);
        return replicas;
    }

    /** Runs off the lane. */
    private void runStep(List<Path> candidates, ReplicatedWrites writes) {
        long startedAt = lane.nanoTime();
        List<FileVerdict> verdicts = new ArrayList<>();
        for (Path file : candidates) {
            verdicts.add(reduce(file, writes));
            if (isStopped || lane.nanoTime() - startedAt >= STEP_NANOS) {
                break;
            }
        }
        schedule(0, () -> endStep(verdicts, writes.includesRegisters()));
    }

    private FileVerdict reduce(Path file, ReplicatedWrites writes) {
        try {
            return DatabaseFile.reduce(file, (space, key, value) -> {
                if (isStopped) {
                    throw new CancellationException("the node has stopped");
                }
                return writes.include(space, key, value);
            });
        } catch (IOException | RuntimeException e) {
            isPassComplete = false;
            // An operator may have deleted the file.
            if (!isStopped && !Files.notExists(file)) {
                LOG.warn("{} cannot be examined, so it is kept for now: {}", file, e.toString());
            }
            return FileVerdict.NEEDED;
        }
    }

    private void endStep(List<FileVerdict> verdicts, boolean includesRegisters) throws IOException {
        for (FileVerdict verdict : verdicts) {
            files.remove();
            // Unreadable bytes may be those of registers.
            hasNeededFile |=
                    verdict == FileVerdict.NEEDED || (verdict == FileVerdict.PARTLY_UNREADABLE && !includesRegisters);
        }
        if (files.isEmpty()) {
            Path database = databases.remove().path();
            if (!hasNeededFile) {
                LOG.info("Deleting the damaged database {}, whose data the other members have", database);
                replacement.discard(database);
            }
        }
        if (databases.isEmpty()) {
            passes.endPass(lane.nanoTime(), isPassComplete);
        }
        poll();
    }
}
