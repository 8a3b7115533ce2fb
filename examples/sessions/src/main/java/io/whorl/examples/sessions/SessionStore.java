package io.whorl.examples.sessions;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Conflicts;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/** Stores login sessions that all servers share. A session expires when it has been idle for a given time. */
final class SessionStore {
    private final Bucket<UUID, String> sessions;
    private final Duration idleTimeout;

    /**
     * Creates a session store on the node.
     *
     * @param idleTimeout the time without a click after which a session expires
     */
    SessionStore(Whorl node, Duration idleTimeout) {
        this.idleTimeout = idleTimeout;
        // Every server calls this at startup. The first call creates the bucket.
        node.createBucket(
                "sessions",
                BucketOptions.builder()
                        .conflicts(Conflicts.LAST_WRITE_WINS)
                        .expireAfter(idleTimeout)
                        .build());
        this.sessions = node.bucket("sessions", Codec.uuid(), Codec.utf8());
    }

    /** Creates a session and returns its ID, which the browser would receive as a cookie. */
    UUID login(String user) {
        UUID id = UUID.randomUUID();
        sessions.put(id, user);
        return id;
    }

    /**
     * Extends the session after a click and returns its user. Returns an empty result if the session has expired, in
     * which case the user must log in again.
     */
    Optional<String> click(UUID id) {
        return sessions.touch(id, idleTimeout) ? sessions.get(id) : Optional.empty();
    }

    /** Returns the user of the session without extending the session. */
    Optional<String> user(UUID id) {
        return sessions.get(id);
    }
}
