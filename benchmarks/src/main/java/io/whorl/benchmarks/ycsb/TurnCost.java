package io.whorl.benchmarks.ycsb;

import io.whorl.benchmarks.process.ResourceUsage;

/**
 * What the processes have used for one turn of a store.
 *
 * @param nodes the usage of the store's nodes, from the start of the turn until their background work has ended
 * @param client the usage of the store's client in the same time
 * @param otherStoresMillis the CPU time that all other stores have used during the turn itself
 */
public record TurnCost(ResourceUsage nodes, ResourceUsage client, long otherStoresMillis) {
    /** No cost. */
    public static final TurnCost NONE = new TurnCost(ResourceUsage.NONE, ResourceUsage.NONE, 0);

    /** Returns the sum of two costs. */
    public TurnCost plus(TurnCost other) {
        return new TurnCost(
                nodes.plus(other.nodes), client.plus(other.client), otherStoresMillis + other.otherStoresMillis);
    }

    /** Returns the usage of the nodes and the client together. */
    public ResourceUsage store() {
        return nodes.plus(client);
    }
}
