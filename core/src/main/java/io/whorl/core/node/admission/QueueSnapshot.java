package io.whorl.core.node.admission;

/**
 * A snapshot of the queue of one lane.
 *
 * @param callers the number of requests from callers on this node
 * @param peers the number of requests from other nodes
 * @param peerBytes the approximate size of the keys and values in the requests from other nodes
 */
public record QueueSnapshot(int callers, int peers, long peerBytes) {}
