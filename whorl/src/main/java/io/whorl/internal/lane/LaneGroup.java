package io.whorl.internal.lane;

import io.whorl.core.spi.Lane;
import java.util.List;

/** All lanes of one node, which begin and end together. */
public interface LaneGroup {

    /** The lane of the cluster state. */
    Lane cluster();

    /** The lanes of the partitions. */
    List<Lane> data();

    /** How many tasks wait for each of {@link #data}, in their order. */
    List<Integer> waiting();

    /** Whether the calling thread is running a task of one of these lanes: it must not wait for another task then. */
    default boolean isCurrent() {
        List<Lane> data = data();
        for (int i = 0; i < data.size(); i++) {
            if (data.get(i).isCurrent()) {
                return true;
            }
        }
        return cluster().isCurrent();
    }

    /**
     * Runs something short: at once, or at the latest when the task of a data lane that asks for it has ended, also by throwing. Then one
     * run stands for all the times that the task has asked.
     */
    default void afterTask(Runnable action) {
        action.run();
    }

    /**
     * Ends the lanes: no task runs after this has returned, those still waiting are dropped. Must not be called on a lane. Repeated
     * calls do nothing.
     */
    void close();
}
