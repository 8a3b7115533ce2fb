package io.whorl.core.feature.register.replica;

import io.whorl.core.version.ByteKey;

/** A unit of work that the writer performs on one register. The tasks of a register run one at a time. */
interface WriterTask {
    /** Returns the register's key. */
    ByteKey key();

    /**
     * Starts the task once no other task is running on the register. The task calls {@link TermWriter#onTaskDone} when
     * it is done.
     */
    void begin();

    /** Called repeatedly while this task, or one before it, waits for replicas that cannot store or read. */
    default void onBlockedByStorage() {}

    /** Called if the writer's term ends before the task is done. */
    void abandon();
}
