package io.whorl.core.membership;

import io.whorl.core.membership.agreement.AgreementStore;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClonedClusterState;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.WriteBatch;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assigns a copied data directory to a new, separate cluster before its node starts. */
public final class CopiedCluster {
    private static final Logger LOG = LoggerFactory.getLogger(CopiedCluster.class);

    private CopiedCluster() {}

    /**
     * Reassigns storage from the original cluster to the new one, in one batch. Does nothing if the storage is empty or
     * already belongs to the new cluster. A node that knows of its own removal becomes the only member.
     *
     * @param original the name of the cluster that was copied
     * @param name the name of the new cluster
     * @throws IllegalStateException if the storage belongs to neither cluster
     */
    public static void separate(StorageEngine storage, String original, String name) {
        MembershipStore store = new MembershipStore(storage);
        store.requireKnownLevel();
        Optional<NodeIdentity> identity = store.identity();
        if (identity.isEmpty() || identity.get().clusterName().equals(name)) {
            return;
        }
        if (!identity.get().clusterName().equals(original)) {
            throw new IllegalStateException(
                    "the data belongs to node " + identity.get().node() + " of the cluster named '"
                            + identity.get().clusterName() + "', but copyOf names '" + original
                            + "': name the cluster that was copied, or correct the data directory");
        }
        NodeId node = identity.get().node();
        boolean isFormerMember =
                store.state().filter(known -> known.removed().contains(node)).isPresent();
        UnaryOperator<ClusterState> copied = known -> isFormerMember
                ? ClonedClusterState.ofFormerMember(known, name, node)
                : ClonedClusterState.of(known, name);
        Optional<ClusterState> state = store.state().map(copied);
        WriteBatch batch = new WriteBatch();
        store.replace(batch, new NodeIdentity(node, name), state);
        new AgreementStore(storage).replace(batch, copied);
        storage.apply(batch);
        LOG.info(
                "The data of node {} is a copy from the cluster '{}'; it belongs to the cluster '{}' ({}) from now on",
                node,
                original,
                name,
                state.map(ClusterState::id));
    }
}
