package io.whorl.core.meter;

/**
 * The gauges of a node. Each lane reports its own value, and the node's value is their sum. The metric names are
 * derived from the names of the constants.
 */
public enum Gauge {
    /** Requests in flight: those of this node's application, and those that other nodes have forwarded. */
    REQUESTS_UNDER_WAY,
    /** Replicas on this node. */
    REPLICAS,
    /** Quarantined replicas. They have unreadable data, and serve no requests until they are rebuilt. */
    REPLICAS_IN_DOUBT,
    /** Replicas that a power loss may have rolled back. They serve no strict reads until they have caught up. */
    REPLICAS_CATCHING_UP,
    /** Dots in the dot logs of all replicas: writes that another replica node may still be missing. */
    DOTS_LOGGED,
    /** Replicas that are missing dots that another replica node is known to have. */
    REPLICAS_BEHIND,
    /** The dots that those replicas are missing, summed over all replicas and their peers. */
    EVENTS_BEHIND,
    /** Replicas that are being streamed from another replica node. */
    STREAMS,
    /** Dots that all replicas have, and that stay in the dot logs only for change streams. */
    DOTS_KEPT,
    /** Indexes that replicas on this node have yet to build, counted once for each replica. */
    INDEX_BUILDS,
}
