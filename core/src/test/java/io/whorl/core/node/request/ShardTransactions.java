package io.whorl.core.node.request;

import io.whorl.core.feature.transaction.TransactionContext;
import io.whorl.core.node.shard.ShardRegisters;
import io.whorl.core.testing.WorldNode;

/** Gives the tests of other packages the transactions of the lane of a node's first partition. */
public final class ShardTransactions {
    private ShardTransactions() {}

    public static TransactionContext of(WorldNode node) {
        return ShardRegisters.of(node).transactions();
    }
}
