package io.whorl.testkit.simulation.world;

/** A one-way link from one host to another. */
final class NetworkLink {
    private int cuts;
    private long cutNumber;
    private long cloggedUntil;
    private long lastArrival;
    private long bytesInFlight;
    private long halfOpenUntil;
    private long dropCount;
    private long distance;
    private Bottleneck bottleneck;

    void limit(Bottleneck shared) {
        bottleneck = shared;
    }

    /** Queues a message if the bandwidth is limited, and returns the nanoseconds that this adds to its latency. */
    long enqueue(int bytes, long now) {
        return bottleneck == null ? 0 : bottleneck.enqueue(bytes, now);
    }

    /** Returns the time that every message needs in addition to the network's usual latency. Healing keeps it. */
    long distance() {
        return distance;
    }

    void setDistance(long nanos) {
        distance = nanos;
    }

    boolean isCut() {
        return cuts > 0;
    }

    /** Cuts the link. Cuts can overlap; no message passes until every cut has been restored. */
    void cut() {
        if (cuts++ == 0) {
            cutNumber++;
        }
    }

    void restore() {
        cuts = Math.max(0, cuts - 1);
    }

    void heal() {
        cuts = 0;
        cloggedUntil = 0;
        halfOpenUntil = 0;
    }

    /** Returns a number that increases whenever the link changes from intact to cut. */
    long cutNumber() {
        return cutNumber;
    }

    /** Drops all messages until the given time, without notifying either end. */
    void halfOpenUntil(long time) {
        halfOpenUntil = Math.max(halfOpenUntil, time);
    }

    boolean isHalfOpen(long now) {
        return now < halfOpenUntil;
    }

    /** Drops the messages that are in flight. */
    void dropInFlight() {
        dropCount++;
    }

    /** Returns how often the messages in flight have been dropped. */
    long dropCount() {
        return dropCount;
    }

    void clogUntil(long time) {
        cloggedUntil = Math.max(cloggedUntil, time);
    }

    /**
     * Returns the arrival time of a message that would arrive at {@code idleArrival} on an idle link. The message waits
     * for the end of a clog, and for earlier messages unless it overtakes them.
     *
     * @param spacingNanos the minimum time after the arrival of the previous message
     */
    long arrivalTime(long now, long idleArrival, boolean overtakes, long spacingNanos) {
        long arrival = cloggedUntil > now ? Math.max(idleArrival, cloggedUntil + (idleArrival - now)) : idleArrival;
        if (overtakes) {
            return arrival;
        }
        lastArrival = Math.max(lastArrival + Math.max(1, spacingNanos), arrival);
        return lastArrival;
    }

    long bytesInFlight() {
        return bytesInFlight;
    }

    void addBytesInFlight(long bytes) {
        bytesInFlight += bytes;
    }
}
