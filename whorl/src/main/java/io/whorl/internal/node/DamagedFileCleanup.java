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
import io.whorl.storage.DatabaseFile;
import io.whorl.storage.DatabaseFile.FileVerdict;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the databases that a {@link SelfReplacement} has set aside. It reads each file, and deletes it only if all replicas
 * have just reported every write in it ({@link ReplicatedWrites}). Files that are partly unreadable go last, and only if no other
 * file of their database is needed, because they may have the values of its dots.
 *
 * <p>A pass over all files consists of steps, each with fresh reports. Passes are repeated with growing pauses while a file is
 * needed, since its writes may still be on their way to a replica. Runs on the cluster lane, and reads on a thread of its own.
 */
final class DamagedFileCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedFileCleanup.class);
    private static final long POLL_NANOS = 1_000_000_000L;
    private static final long STEP_NANOS = 10_000_000_000L;

    /** Files are deleted one at a time, so that the lane stays responsive. */
    private static final long DELETE_PAUSE_NANOS = 5_000_000L;

    /** Together with their pauses, these passes take at least half a minute. */
    private static final int PASSES_BEFORE_WARNING = 5;

    /** Passes that lack a report or a file hold actor retirement back for about three hours. */
    private static final int MAX_PASSES_BEFORE_RETIREMENT = 20;

    private static final int MAX_PAUSE_DOUBLINGS = 10;

    private final SelfReplacement replacement;
    private final Node gateway;
    private final NodeMonitor node;
    private final ReplicaSurvey survey;
    private final Lane lane;
    private final ThreadFactory threads;

    /** The databases that the current pass has not finished, and the remaining files of the first. */
    private final Deque<DamagedDatabase> databases = new ArrayDeque<>();

    private final Deque<Path> files = new ArrayDeque<>();
    private final Deque<Path> redundant = new ArrayDeque<>();
    private boolean hasNeededFile;
    private Set<ReplicaId> readable = Set.of();
    private volatile boolean isPassComplete;
    private int completePasses;
    private int passes;
    private long nextPassAt;
    private boolean wasStable;
    private volatile boolean isStopped;

    DamagedFileCleanup(SelfReplacement replacement, Node node, Lane lane, ThreadFactory threads) {
        this.replacement = replacement;
        this.gateway = node;
        this.node = node.monitor();
        this.survey = node.dataReports().survey();
        this.lane = lane;
        this.threads = threads;
        this.nextPassAt = lane.nanoTime();
    }

    private interface FileTask {
        void run() throws IOException;
    }

    void start() {
        schedule(0, this::poll);
    }

    /** Callable on any thread. */
    void stop() {
        isStopped = true;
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
                replacement.holdRetirement(false);
                LOG.warn("A damaged database cannot be deleted, and stays until the next start: {}", e.toString());
            }
        });
    }

    private void poll() throws IOException {
        if (redundant.isEmpty() ? replacement.deleteDiscardedFile() : Files.deleteIfExists(redundant.remove())) {
            schedule(DELETE_PAUSE_NANOS, this::poll);
            return;
        }
        ClusterState state = node.state().orElseThrow();
        List<DamagedDatabase> remaining = replacement.damagedDatabases(state.id());
        boolean isStable = RebalanceProgress.isStable(state);
        if (isStable != wasStable) {
            wasStable = isStable;
            abandonPass();
            passes = 0;
            completePasses = 0;
            nextPassAt = lane.nanoTime();
        }
        if (!remaining.containsAll(databases)) {
            abandonPass();
        }
        boolean isUndecided = completePasses < PASSES_BEFORE_WARNING && passes < MAX_PASSES_BEFORE_RETIREMENT;
        replacement.holdRetirement(!remaining.isEmpty() && (!isStable || isUndecided));
        if (remaining.isEmpty()) {
            return;
        }
        if (lane.nanoTime() - nextPassAt < 0 || !mayDelete(state)) {
            schedule(POLL_NANOS, this::poll);
        } else if (databases.isEmpty()) {
            remaining.forEach(databases::push);
            beginPass(state);
        } else {
            requestReports(state);
        }
    }

    /** The rebuild shows that the other copies are readable. Before its end a scan does, if nothing else has made room. */
    private void beginPass(ClusterState state) throws IOException {
        isPassComplete = true;
        readable = Set.of();
        if (wasStable || passes < PASSES_BEFORE_WARNING - 1) {
            requestReports(state);
        } else {
            new ReplicaReadCheck(gateway, lane, state, this::onReadChecked).start();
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
                && (wasStable || node.isStorageFull())
                && RebuildMonitor.allMembersReachable(node, state)
                && survey.arePeersIntact();
    }

    private void beginStep(List<Map<ReplicaId, DotSet>> reports, ClusterState queried) {
        Map<ReplicaId, DotSet> dots = new TreeMap<>();
        reports.forEach(dots::putAll);
        isPassComplete &=
                dots.size() == queried.buckets().size() * queried.ring().partitions();
        Set<ReplicaId> unread = wasStable ? Set.of() : unreadReplicas(queried);
        unread.forEach(dots::remove);
        boolean includesRegisters = unread.stream()
                .noneMatch(replica ->
                        queried.bucket(replica.bucket()).orElseThrow().options().linearizable());
        ReplicatedWrites writes = new ReplicatedWrites(
                node.state().orElseThrow(), dots, databases.element().lastRetirement(), includesRegisters);
        List<Path> candidates = List.copyOf(files);
        threads.newThread(() -> examine(candidates, writes)).start();
    }

    private Set<ReplicaId> unreadReplicas(ClusterState state) {
        Set<ReplicaId> replicas = ReplicaReadCheck.replicasToRead(state);
        replicas.removeAll(readable);
        return replicas;
    }

    /** Runs off the lane. A file that cannot be examined does not hold up the others, whose space its copy may need. */
    private void examine(List<Path> candidates, ReplicatedWrites writes) {
        long startedAt = lane.nanoTime();
        List<FileVerdict> verdicts = new ArrayList<>();
        for (Path file : candidates) {
            try {
                verdicts.add(DatabaseFile.examine(
                        file, (space, key, value) -> !isStopped && writes.include(space, key, value)));
            } catch (IOException | RuntimeException e) {
                LOG.warn("{} cannot be examined, so it is kept for now: {}", file, e.toString());
                verdicts.add(FileVerdict.NEEDED);
                isPassComplete = false;
            }
            if (isStopped || lane.nanoTime() - startedAt >= STEP_NANOS) {
                break;
            }
        }
        schedule(0, () -> endStep(verdicts));
    }

    private void endStep(List<FileVerdict> verdicts) throws IOException {
        for (FileVerdict verdict : verdicts) {
            Path file = files.remove();
            hasNeededFile |= verdict == FileVerdict.NEEDED;
            if (verdict == FileVerdict.REDUNDANT) {
                redundant.add(file);
            }
        }
        if (files.isEmpty()) {
            endDatabase(databases.remove().path());
        }
        if (databases.isEmpty()) {
            completePasses += isPassComplete ? 1 : 0;
            nextPassAt = lane.nanoTime() + (POLL_NANOS << Math.min(++passes, MAX_PAUSE_DOUBLINGS));
        }
        poll();
    }

    private void endDatabase(Path database) throws IOException {
        if (!hasNeededFile) {
            LOG.info("Deleting the damaged database {}, whose data the other members have", database);
            redundant.clear();
            replacement.discard(database);
        } else if (passes == PASSES_BEFORE_WARNING - 1) {
            LOG.warn(
                    "The files in {} may have writes that no other member has, so they are kept. Delete them when you do not need them",
                    database.getParent());
        }
    }
}
