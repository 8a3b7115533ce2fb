package io.whorl.core.replica;

import io.whorl.core.ring.NodeId;
import io.whorl.core.store.PlantedUnstoredWrite;
import io.whorl.core.store.ReplicaStore;
import io.whorl.core.store.RetirementHistory;
import io.whorl.core.store.health.HealthTracker;
import io.whorl.core.store.index.UnseenContextPage;
import io.whorl.core.store.layout.ReplicaHealth;
import io.whorl.core.store.records.RecordPage;
import io.whorl.core.store.seen.MissingRecords;
import io.whorl.core.version.DotSet;
import java.util.List;

/**
 * The steps by which anti-entropy compares a replica with a peer's: what the replica sends to a peer, and how it
 * receives the stream of a peer's whole replica. Obtained from {@link Replica#repair()}, and used on the replica's lane
 * only.
 *
 * <p>A quarantined replica takes these steps as soon as its salvage is complete, because they are how it is rebuilt.
 */
public final class ReplicaRepair {
    private final ReplicaStore store;
    private final HealthTracker healthTracker;
    private final StepRunner steps;
    private final RecordMerger merger;

    ReplicaRepair(ReplicaStore store, StepRunner steps, RecordMerger merger) {
        this.store = store;
        this.healthTracker = store.healthTracker();
        this.steps = steps;
        this.merger = merger;
    }

    /**
     * Returns the records that a peer with the given seen-set lacks, up to about {@code maxBytes} bytes. Their keys are
     * found in the dot log.
     */
    public MissingRecords missing(DotSet peerSeen, int maxBytes) {
        return steps.call(() -> store.log().missing(store.seen(), peerSeen, maxBytes, store.records()::get));
    }

    /** Returns what the replica had seen of the actors that it has retired. */
    public RetirementHistory retirementHistory() {
        return store.retirementHistory();
    }

    /** Returns the sequence number of the record whose own context grew most recently. See {@link #unseenContexts}. */
    public long lastOwnContext() {
        return store.lastOwnContext();
    }

    /**
     * Returns the next records whose own context contains dots that this replica has not seen, with sequence numbers
     * above {@code after} and up to {@code upTo}. Comparing seen-sets cannot reveal that a peer lacks these contexts.
     */
    public UnseenContextPage unseenContexts(long after, long upTo, int maxBytes) {
        return steps.call(() -> store.unseenContexts(after, upTo, maxBytes));
    }

    /**
     * Returns the records with keys after {@code after} (null: from the first key), up to about {@code maxBytes} bytes.
     */
    public RecordPage page(byte[] after, int maxBytes) {
        return steps.call(() -> store.records().page(after, maxBytes));
    }

    /**
     * Returns the first {@code maxKeys} stored keys after {@code after} (null: from the first key) and up to
     * {@code upTo} (null: to the last key).
     */
    public List<byte[]> keys(byte[] after, byte[] upTo, int maxKeys) {
        return steps.call(() -> store.records().keys(after, upTo, maxKeys));
    }

    /**
     * Merges records of a stream. Dots that the peer had seen at the start of the stream are not added to the seen-set
     * one by one, which would leave it full of gaps. {@link #finishStream} adds them all at the end.
     *
     * @param initialSeen the peer's seen-set at the start of the stream
     */
    public boolean receiveStreamed(NodeId peer, DotSet initialSeen, List<IncomingRecord> records) {
        return steps.call(() -> merger.receiveStreamed(peer, initialSeen, records));
    }

    /**
     * Records that a peer's stream has covered the next key range, which ends at {@code upTo}. The replica remembers
     * what the peer had seen of that range, including keys that are absent on both sides and so have no record to store
     * a context in. This matters because an older write may arrive from another node before the stream ends and the
     * seen-set covers it.
     *
     * @param peerSeen the peer's seen-set at the instant when it read the key range
     */
    public void markRangeStreamed(NodeId peer, DotSet peerSeen, byte[] upTo) {
        merger.markRangeStreamed(peer, peerSeen, upTo);
    }

    /**
     * Abandons the stream from a peer, if there is one. The values that it delivered then have to be
     * {@linkplain #settle settled}.
     */
    public void abandonStream(NodeId peer) {
        merger.abandonStream(peer);
    }

    /** Completes the stream from a peer, and adds the peer's seen-set at the start of the stream to the local one. */
    public void finishStream(NodeId peer, DotSet initialSeen) {
        steps.run(() -> merger.finishStream(peer, initialSeen));
    }

    /**
     * Returns true if abandoned streams have left values whose dots may be missing from the seen-set. A replica that is
     * being rebuilt gets nearly all of these dots from its peers, and settles the rest afterwards.
     */
    public boolean isUnsettled() {
        return healthTracker.health() != ReplicaHealth.SALVAGED && merger.isUnsettled();
    }

    /** Returns true if a stream is in progress, or an abandoned stream is not settled yet. */
    public boolean hasUnfinishedStream() {
        return merger.hasUnfinishedStream();
    }

    /**
     * Checks the next {@code maxKeys} keys for values that an abandoned stream delivered, and adds their dots to the
     * seen-set. Otherwise a value that the stream's source has lost since would stay here forever, and no peer would
     * pull it.
     *
     * @return true if there are more keys
     */
    public boolean settle(int maxKeys) {
        return steps.call(() -> merger.settle(maxKeys));
    }

    /**
     * Adds a peer's whole seen-set to the local one. Every record that carries its effects must have been merged
     * before.
     */
    public void joinSeen(DotSet peerSeen) {
        steps.run(() -> merger.joinSeen(peerSeen));
    }

    /** Returns null unless a bug is planted; see {@link PlantedUnstoredWrite}. */
    public PlantedUnstoredWrite plantedWrite() {
        return store.plantedWrite();
    }
}
