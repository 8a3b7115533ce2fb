/**
 * The parts of a node that deal with the cluster as a whole: they host membership, failure detection and actor
 * retirement, propose the steps of slot moves, report data loss, and drain the node.
 *
 * <p>Entry class: {@link io.whorl.core.node.cluster.ClusterHost}. Operators and applications request changes through
 * {@link io.whorl.core.node.cluster.ChangeSubmitter}.
 *
 * <p>Invariants: these parts run on the cluster lane, except where a method says otherwise. A new cluster state is
 * queued for every shard before callers can see it.
 */
package io.whorl.core.node.cluster;
