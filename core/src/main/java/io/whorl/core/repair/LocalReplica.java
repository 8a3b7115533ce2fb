package io.whorl.core.repair;

import io.whorl.core.replica.Replica;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSetCodec;

/** One of this lane's replicas, with the repair state that does not depend on a peer. */
final class LocalReplica {
    private final Replica replica;
    private DotSet hashed = DotSet.empty();
    private long hash;
    private long pushableUpTo;
    private long latest;
    private boolean dropped;
    private boolean sweepRefused;
    private boolean sweepHeldBack;

    LocalReplica(Replica replica) {
        this.replica = replica;
    }

    Replica replica() {
        return replica;
    }

    /** Returns true if the replica takes part in anti-entropy, which a dropped or unreadable one does not. */
    boolean isRepairable() {
        return !dropped && replica.isReadable();
    }

    /** Marks the replica as dropped, so that scheduled steps do nothing. */
    void markDropped() {
        dropped = true;
    }

    /** Returns true if a sweep has failed because the storage was full, and has not been repeated yet. */
    boolean isSweepRefused() {
        return sweepRefused;
    }

    void setSweepRefused(boolean refused) {
        sweepRefused = refused;
    }

    /** Returns true if the last sweep has left expired counters, because they had not been compared with the peers. */
    boolean isSweepHeldBack() {
        return sweepHeldBack;
    }

    void setSweepHeldBack(boolean heldBack) {
        sweepHeldBack = heldBack;
    }

    /** Returns the fingerprint of this replica's seen-set. */
    long fingerprint() {
        DotSet seen = replica.seen();
        if (!seen.equals(hashed)) {
            hash = fingerprint(seen);
            hashed = seen;
        }
        return hash;
    }

    /**
     * Returns the fingerprint of any node's seen-set for this replica. An empty set yields zero, which matches a node
     * that does not have the replica.
     */
    long fingerprint(DotSet seen) {
        if (seen.isEmpty()) {
            return 0;
        }
        ByteWriter out = new ByteWriter(2 * Long.BYTES + Integer.BYTES + DotSetCodec.size(seen));
        out.i64(replica.id().bucket());
        out.i32(replica.id().partition());
        out.i64(replica.fingerprint());
        DotSetCodec.write(out, seen);
        return KeyHash.of(out.finish());
    }

    /**
     * Starts a round. Records that already had their own context in the last round may now be pushed. Returns true if
     * there are newer ones.
     */
    boolean startRound() {
        pushableUpTo = latest;
        latest = replica.repair().lastOwnContext();
        return pushableUpTo != latest;
    }

    /**
     * Returns the sequence number up to which records with their own context may be pushed. They have lasted a round,
     * so the messages in flight at the time did not resolve them.
     */
    long pushableUpTo() {
        return pushableUpTo;
    }
}
