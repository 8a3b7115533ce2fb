package io.whorl.core.coordinate;

import io.whorl.core.spi.Lane;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Lets the queries of a lane take turns with its other work. A query reads all the lane's replicas of a bucket, which
 * takes as long as dozens of puts. If a burst of queries ran in the order of arrival, a put would wait for all of them.
 * Here it waits for at most two. Confined to the lane.
 */
public final class QueryQueue {
    private final Lane lane;
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    /** Whether the tasks that were queued on the lane at the last query are still to run. */
    private boolean yielding;

    public QueryQueue(Lane lane) {
        this.lane = lane;
    }

    /** Runs a query now, unless one has just run. A waiting query is dropped if the lane stops. */
    public void run(Runnable query) {
        if (yielding) {
            Lane.Trace trace = lane.trace();
            waiting.add(() -> trace.run(query));
        } else {
            yielding = true;
            lane.execute(this::runNext);
            query.run();
        }
    }

    /**
     * The timer ends the turn of the thread that runs the lane. That may be the network's event loop, which would
     * otherwise run one query after another and read no messages meanwhile.
     */
    private void runNext() {
        Runnable query = waiting.poll();
        yielding = query != null;
        if (yielding) {
            lane.schedule(0, () -> lane.execute(this::runNext));
            query.run();
        }
    }
}
