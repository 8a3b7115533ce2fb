package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.Actor;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.RetiredIncarnations;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** All writes to one partition of a bucket, and which of them each host has stored according to its disk. */
public final class ReplicaHistory {
    final ReplicaId id;
    /** The hosts that have begun to rebuild a damaged copy of this partition, and have not finished. */
    private final BitSet rebuilding = new BitSet();

    /** For each host, when it last finished such a rebuild. */
    private final long[] rebuiltAt;
    /** When a host last lost writes of this partition with its power, with its disk or in a rebuild. */
    long lastLossAt = -1;
    /** For each host, the number of records and log entries that it has written: at least one for each merge. */
    final int[] changeCounts;

    public final Map<byte[], KeyHistory> keys = new TreeMap<>(Arrays::compareUnsigned);
    private final DotSet[] seen;
    private final DotSet[] erased;
    private final long[] incarnations;
    private final int[] generations;

    /** For each host, the first dot with which its current replica has resumed an earlier actor, or null. */
    private final Dot[] resumedAt;

    private final Supplier<RetiredIncarnations> retiredIncarnations;
    /** For each actor retirement, the dots of all actors retired so far that had been seen when it took place. */
    private final NavigableMap<Long, DotSet> retiredDots = new TreeMap<>();

    /** Never iterated, because the order of a hash map would affect the run. */
    private final Map<Dot, KeyedEvent> events = new HashMap<>();

    /** An event and its key. */
    public record KeyedEvent(WriteEvent event, KeyHistory key) {}

    /** @param retiredIncarnations supplies the incarnations that the cluster has retired so far */
    ReplicaHistory(ReplicaId id, int hosts, Supplier<RetiredIncarnations> retiredIncarnations) {
        this.id = id;
        this.retiredIncarnations = retiredIncarnations;
        this.seen = new DotSet[hosts];
        this.erased = new DotSet[hosts];
        this.incarnations = new long[hosts];
        this.generations = new int[hosts];
        this.resumedAt = new Dot[hosts];
        this.changeCounts = new int[hosts];
        this.rebuiltAt = new long[hosts];
        Arrays.fill(seen, DotSet.empty());
        Arrays.fill(erased, DotSet.empty());
    }

    /**
     * Records the dots that the first host to apply a retirement had seen of the retired actors. For actors of an
     * earlier retirement, these may be fewer than were recorded then, if all hosts have lost some in the meantime.
     */
    void recordRetirement(long retirement, DotSet dots) {
        retiredDots.put(retirement, dots);
    }

    /** Returns the dots that the retirement with the given number covers. */
    DotSet retiredDots(long retirement) {
        Map.Entry<Long, DotSet> newest = retiredDots.floorEntry(retirement);
        return newest == null ? DotSet.empty() : newest.getValue();
    }

    /** Returns those of the dots whose actors are retired as of the given retirement number. */
    DotSet onlyRetired(DotSet dots, long retirement) {
        return dots.only(actor -> retiredIncarnations.get().isRetired(actor.incarnation(), retirement));
    }

    /** Returns true if the cluster has retired the actor. */
    boolean isRetired(Actor actor) {
        return retiredIncarnations
                .get()
                .isRetired(actor.incarnation(), retiredIncarnations.get().latestNumber());
    }

    /**
     * Expands a set into individual dots. A retirement number stands for exactly the dots that had been seen when the
     * actors were retired.
     */
    DotSet exact(DotSet dots) {
        return dots.retiredThrough() == 0 ? dots : dots.only(actor -> true).join(retiredDots(dots.retiredThrough()));
    }

    /** Returns the record with its context expanded into individual dots. */
    Record exact(Record record) {
        return new Record(record.siblings(), exact(record.context()));
    }

    /** Returns true if some host has already applied this retirement or a later one. */
    boolean isRetirementRecorded(long retirement) {
        return !retiredDots.tailMap(retirement, true).isEmpty();
    }

    DotSet seenBy(int host) {
        return seen[host];
    }

    void setSeenBy(int host, DotSet dots) {
        seen[host] = dots;
    }

    /**
     * Records that a host starts to rebuild the replica, with the given seen-set and a new generation for its own dots.
     */
    void startRebuild(int host, long incarnation, DotSet dots) {
        generations[host] = incarnations[host] == incarnation ? generations[host] + 1 : 1;
        incarnations[host] = incarnation;
        resumedAt[host] = null;
        seen[host] = dots;
    }

    void onDamageFound(int host, long now) {
        rebuilding.set(host);
        lastLossAt = now;
    }

    void onHealthy(int host, long now) {
        if (rebuilding.get(host)) {
            rebuilding.clear(host);
            rebuiltAt[host] = now;
        }
    }

    /** Returns true if the host was rebuilding a damaged copy at the given time or later. */
    boolean wasRebuildingSince(int host, long instant) {
        return rebuilding.get(host) || rebuiltAt[host] >= instant;
    }

    /** Records that a host has erased its replica, including the seen-set. */
    void onErased(int host, long incarnation) {
        erased[host] = erased[host].join(seen[host]);
        startRebuild(host, incarnation, DotSet.empty());
    }

    /** Returns the dots that the host had seen when it erased its replica. */
    DotSet erasedBy(int host) {
        return erased[host];
    }

    /**
     * Returns true if the dot belongs to an earlier generation of the host's incarnation. The host may have lost such a
     * dot, and receives it from its peers again.
     */
    boolean isFromEarlierGeneration(int host, Dot dot) {
        Dot resumed = resumedAt[host];
        boolean isResumed =
                resumed != null && resumed.actor().equals(dot.actor()) && dot.counter() >= resumed.counter();
        return !isResumed
                && incarnations[host] == dot.actor().incarnation()
                && dot.actor().generation() < generations[host];
    }

    /** Records that the host has issued a dot. One of an earlier generation resumes that actor. */
    void onIssued(int host, Dot dot) {
        if (isFromEarlierGeneration(host, dot)) {
            resumedAt[host] = dot;
        }
    }

    public KeyedEvent event(Dot dot) {
        return events.get(dot);
    }

    public KeyHistory key(byte[] key) {
        return keys.computeIfAbsent(key, keyBytes -> new KeyHistory(keyBytes, this));
    }

    void add(WriteEvent event, KeyHistory key) {
        key.add(event);
        event.changeCountsBefore = changeCounts.clone();
        events.put(event.dot, new KeyedEvent(event, key));
    }

    public static String text(byte[] key) {
        return new String(key, StandardCharsets.UTF_8);
    }
}
