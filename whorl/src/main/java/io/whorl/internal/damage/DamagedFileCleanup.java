package io.whorl.internal.damage;

import io.whorl.core.node.Node;
import io.whorl.core.node.RebuildSpaceCheck;
import io.whorl.core.spi.Lane;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a database that a {@link SelfReplacement} has set aside, if a {@link RebuildSpaceCheck} demands that, or if the
 * cluster is known to have all its writes. In every other case it is left to an operator. Runs on the cluster lane.
 */
final class DamagedFileCleanup {

    private static final Logger LOG = LoggerFactory.getLogger(DamagedFileCleanup.class);
    private static final long RETRY_NANOS = 30_000_000_000L;

    /** Files are deleted one at a time, so that the lane stays responsive. */
    private static final long DELETE_PAUSE_NANOS = 5_000_000L;

    private final SelfReplacement replacement;
    private final Node node;
    private final Lane lane;
    private volatile boolean isStopped;

    DamagedFileCleanup(SelfReplacement replacement, Node node, Lane lane) {
        this.replacement = replacement;
        this.node = node;
        this.lane = lane;
    }

    private interface FileTask {
        void run() throws IOException;
    }

    void start() {
        schedule(0, this::advance);
    }

    /** Deletes the databases of former members whose removal was safe, unless the cluster reports a loss. */
    void discardRedundant() {
        schedule(0, () -> {
            if (node.monitor().dataLosses().isEmpty()) {
                for (Path database : replacement.redundantDatabases(
                        node.state().orElseThrow().id())) {
                    LOG.info("Deleting the database {} of a former member, because the cluster has its data", database);
                    replacement.setAside().discard(database);
                }
                deleteDiscardedFiles(() -> {});
            }
        });
    }

    /** Callable on any thread. */
    void stop() {
        isStopped = true;
    }

    /** Names the damaged files that are on the disk, with whatever was deleted since. Callable on any thread. */
    Optional<String> purgeObstacle() {
        return replacement.setAside().databases().stream()
                .map(database -> database.getParent().toString())
                .reduce((first, second) -> first + " and " + second)
                .map(directories -> "the files that were set aside in " + directories
                        + " may have writes that no other member has. They stay even if their keys are deleted."
                        + " Delete them when the node is rebuilt and you miss no data");
    }

    private void schedule(long delayNanos, FileTask task) {
        lane.schedule(delayNanos, () -> {
            try {
                if (!isStopped) {
                    task.run();
                }
            } catch (IOException e) {
                LOG.warn("A damaged database cannot be deleted for now: {}", e.toString());
                schedule(RETRY_NANOS, this::advance);
            }
        });
    }

    private void advance() throws IOException {
        for (Path empty : replacement.emptyDatabases()) {
            replacement.setAside().discard(empty);
        }
        deleteDiscardedFiles(this::checkSpace);
    }

    private void deleteDiscardedFiles(Runnable then) throws IOException {
        if (replacement.setAside().deleteDiscardedFile()) {
            schedule(DELETE_PAUSE_NANOS, () -> deleteDiscardedFiles(then));
        } else {
            then.run();
        }
    }

    private void checkSpace() {
        if (oldestDatabase().isPresent()) {
            new RebuildSpaceCheck(
                            node,
                            node.monitor(),
                            node.dataReports().newSurvey(),
                            lane,
                            needsSpace -> schedule(0, needsSpace ? this::discard : this::logKeptFiles))
                    .start();
        }
    }

    private void discard() throws IOException {
        Optional<Path> database = oldestDatabase();
        if (database.isPresent()) {
            LOG.warn(
                    "Deleting the database {}, which was set aside, because the rebuild needs its space",
                    database.get());
            replacement.setAside().discard(database.get());
        }
        advance();
    }

    private void logKeptFiles() {
        purgeObstacle().ifPresent(obstacle -> LOG.warn("Node {}: {}", node.id(), obstacle));
    }

    private Optional<Path> oldestDatabase() {
        return replacement.damagedDatabases(node.state().orElseThrow().id()).stream()
                .findFirst();
    }
}
