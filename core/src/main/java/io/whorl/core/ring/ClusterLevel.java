package io.whorl.core.ring;

import io.whorl.api.BucketOptions;

/**
 * The cluster levels. A cluster's level is the format version of its {@code ClusterState}, and states which features
 * every member supports. A feature that an older node would misinterpret is unavailable until the cluster has the
 * required level. The first use of the feature raises the level with {@link io.whorl.core.ring.state.ClusterChange.RaiseLevel}.
 */
public final class ClusterLevel {
    /** The level of the first release, whose nodes do not announce a level. */
    public static final int FIRST = 2;

    /** Adds expiring values, scans and two-part keys. */
    public static final int EXPIRY = 3;

    /** Adds counters, sets and atomic batches. */
    public static final int STRUCTURES = 4;

    /** Adds linearizable registers. */
    public static final int REGISTERS = 5;

    /**
     * Allows the newest dot log entries to be kept in a journal. No feature requires this level, so a cluster reaches it
     * when it is bootstrapped, or on its way to a higher level.
     */
    public static final int JOURNAL = 6;

    /** Adds change streams, bounded buckets, and the reads and writes that need new fields in messages. */
    public static final int CHANGES = 7;

    /** Adds transactions on registers, and the other features that were released with them. */
    public static final int TRANSACTIONS = 8;

    /** Adds indexes on JSON fields. An older node would store records without their index entries. */
    public static final int INDEXES = TRANSACTIONS;

    /** Adds writes with a local quorum. An older node could neither coordinate them, nor protect them in a move. */
    public static final int LOCAL_WRITES = TRANSACTIONS;

    /**
     * Adds the messages that save crossings between zones. They change nothing that is stored, so two nodes that support
     * this level use them whatever the cluster's level is.
     */
    public static final int CROSS_ZONE_WRITES = TRANSACTIONS;

    /**
     * Adds the messages that keep the order of writes. They change nothing that is stored, so nodes that support this
     * level use them whatever the cluster's level is.
     */
    public static final int WRITE_ORDER = 9;

    /** Lets a transaction pass a spare gate. An older node would let a backup close only the main one. */
    public static final int SPARE_GATES = WRITE_ORDER;

    /** Adds the gets that renew and release reservations. Members that support it accept them at any cluster level. */
    public static final int RESERVATIONS = WRITE_ORDER;

    /** Adds the messages of probes. Nodes that support this level use them whatever the cluster's level is. */
    public static final int LANE_PROBES = 10;

    /** The highest level that this version supports. */
    public static final int LATEST = LANE_PROBES;

    /**
     * A cluster is bootstrapped at this level if all its initial members support it. The first transaction or local write may
     * come while a member is unreachable, when the level cannot be raised. A new cluster leaves the higher levels out, so it
     * can be rolled back by one release.
     */
    static final int BOOTSTRAP_MAX = TRANSACTIONS;

    private ClusterLevel() {}

    /** Returns the lowest level at which every member understands a bucket with these options. */
    public static int of(BucketOptions options) {
        if (options.maxBytes().isPresent() || options.keepChanges().isPresent()) {
            return CHANGES;
        }
        if (options.linearizable()) {
            return REGISTERS;
        }
        if (options.counters()) {
            return STRUCTURES;
        }
        return options.expireAfter().isPresent() || options.partitionKeys() ? EXPIRY : FIRST;
    }

    /** Returns a noun phrase for messages that describes the version to which an operator must upgrade for a level. */
    public static String describeVersion(int level) {
        return "a version of Whorl that supports cluster level " + level;
    }

    /**
     * Returns the level at which a new cluster starts.
     *
     * @param supported the highest level that all initial members support
     */
    public static int forBootstrap(int supported) {
        return Math.min(BOOTSTRAP_MAX, supported);
    }
}
