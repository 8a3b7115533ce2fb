package io.whorl.core.repair;

/**
 * Limits how long a large transfer from another zone waits for a source in this node's zone. It waits only while the
 * replica makes progress, so a near source that never delivers cannot keep the replica from catching up.
 */
final class NearSourceWait {
    private long progressAt;
    private long missingDots;
    private long streamedKeys;

    NearSourceWait(long now) {
        progressAt = now;
    }

    /**
     * Returns true if the transfer should go on waiting.
     *
     * @param missing the dots that the far source has and this replica lacks
     * @param streamed the keys that the near source has streamed so far
     */
    boolean continues(long now, long timeout, long missing, long streamed) {
        if (missing < missingDots || streamed > streamedKeys) {
            progressAt = now;
        }
        missingDots = missing;
        streamedKeys = streamed;
        return now - progressAt < timeout;
    }
}
