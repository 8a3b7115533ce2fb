package io.whorl.internal.damage;

import io.whorl.core.node.Node;
import io.whorl.core.spi.Lane;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Stops a node whose database is beyond repair, and decides what the next start may do with that database. Runs on the
 * cluster lane.
 *
 * <p>A node accepts writes until its last moment. It therefore drains, lets its peers confirm those writes, and closes the
 * protocol, before it looks for writes that no peer has.
 */
public final class DamagedNodeStop {
    private static final long POLL_NANOS = 50_000_000L;

    private final SelfReplacement replacement;
    private final Node node;
    private final Lane lane;
    private final long deadline;
    private final Runnable onClosed;
    private boolean isDrained;

    public DamagedNodeStop(
            SelfReplacement replacement, Node node, Lane lane, Duration drainTimeout, Runnable onClosed) {
        this.replacement = replacement;
        this.node = node;
        this.lane = lane;
        this.deadline = lane.nanoTime() + drainTimeout.toNanos();
        this.onClosed = onClosed;
    }

    /** Called once the host rejects new requests. */
    public void begin() {
        node.drain(() -> isDrained = true);
        lane.schedule(POLL_NANOS, this::poll);
    }

    private void poll() {
        boolean wasDrained = isDrained;
        findUnsharedWrites(found -> {
            if ((wasDrained && !found) || lane.nanoTime() - deadline >= 0) {
                node.close(() -> findUnsharedWrites(this::recordOutcome));
            } else {
                lane.schedule(POLL_NANOS, this::poll);
            }
        });
    }

    private void findUnsharedWrites(Consumer<Boolean> consumer) {
        node.monitor()
                .findUnsharedWrites(
                        new LaneResults<>(node.monitor(), lane, found -> consumer.accept(found.contains(true))));
    }

    private void recordOutcome(boolean hasUnsharedWrites) {
        if (hasUnsharedWrites) {
            replacement.suspendHandOver();
        } else {
            replacement.endHandOver();
        }
        onClosed.run();
    }
}
