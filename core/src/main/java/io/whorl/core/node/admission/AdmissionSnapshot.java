package io.whorl.core.node.admission;

/**
 * A snapshot of the requests that this node's callers have in flight on one lane.
 *
 * @param inFlight the number of requests in flight
 * @param limit the current limit on that number
 */
public record AdmissionSnapshot(int inFlight, int limit) {}
