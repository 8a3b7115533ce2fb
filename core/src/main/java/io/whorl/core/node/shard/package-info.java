/**
 * Everything that runs on one lane: the replicas of its partitions, the service that answers peers, and the wiring of
 * coordination, repair, hints and moves.
 *
 * <p>Entry class: {@link io.whorl.core.node.shard.Shard}. A {@link io.whorl.core.node.shard.ShardGroup} holds the shards of a
 * node.
 *
 * <p>Invariants: only its own lane touches the state of a shard. A shard reaches the parts on the cluster lane only
 * through {@link io.whorl.core.node.shard.ClusterLink}.
 */
package io.whorl.core.node.shard;
