package io.whorl.core.node.shard;

import io.whorl.core.node.request.RegisterHost;
import io.whorl.core.testing.WorldNode;

/** Gives the tests of other packages the registers of a node's first partition. */
public final class ShardRegisters {
    private ShardRegisters() {}

    public static RegisterHost of(WorldNode node) {
        return node.node.shards().owning(0).registers;
    }
}
