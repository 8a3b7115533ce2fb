/**
 * The messages that nodes send to each other, as values. The transport module encodes them.
 *
 * <p>Entry class: {@link io.whorl.core.message.Message}, the root of a sealed hierarchy with one file per family. A
 * {@link io.whorl.core.message.ReplicaMessage} concerns one replica and is handled on the lane of its partition. A
 * {@link io.whorl.core.message.RepairMessage} is handled on the lanes of its sections, and a
 * {@link io.whorl.core.message.ClusterMessage} on the lane of the cluster state.
 *
 * <p>Invariant: {@link io.whorl.core.message.Message#mapDots} visits every dot set of a message.
 */
package io.whorl.core.message;
