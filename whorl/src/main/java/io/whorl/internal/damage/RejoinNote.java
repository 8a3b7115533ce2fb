package io.whorl.internal.damage;

import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.LastCopyCheck;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.storage.directory.SealedFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The file {@code REJOIN}: what a member must know to find its cluster when its database cannot be read. The file exists
 * only while the cluster is able to replace the member without losing data.
 *
 * @param cluster the id of the cluster
 * @param clusterName its name
 * @param address the member's own address
 * @param peers the addresses of the other members, because the first node of a cluster may have no contact points
 */
record RejoinNote(ClusterId cluster, String clusterName, Address address, List<Address> peers) {
    private static final String FILE = "REJOIN";

    /** Returns empty if the cluster needs this member's disk even while all other members respond. */
    static Optional<RejoinNote> of(ClusterState state, NodeId self) {
        if (LastCopyCheck.objectionToSelfReplacement(state, self, member -> true)
                .filter(LastCopyCheck.Objection::isPermanent)
                .isPresent()) {
            return Optional.empty();
        }

        return state.member(self)
                .filter(member -> member.status() != Member.MembershipStatus.REMOVED
                        && member.status() != Member.MembershipStatus.LEAVING)
                .map(member -> new RejoinNote(state.id(), state.name(), member.address(), peersOf(state, self)));
    }

    /** Returns the note of a node whose membership has ended. */
    static RejoinNote ofFormerMember(ClusterState state, NodeId self, Address address) {
        return new RejoinNote(state.id(), state.name(), address, peersOf(state, self));
    }

    private static List<Address> peersOf(ClusterState state, NodeId self) {
        return state.members().stream()
                .filter(member -> !member.id().equals(self) && member.status() != Member.MembershipStatus.REMOVED)
                .map(Member::address)
                .toList();
    }

    static Optional<RejoinNote> read(Path database) {
        return SealedFile.read(database.resolve(FILE)).map(RejoinNote::decode);
    }

    private static RejoinNote decode(ByteReader in) {
        ClusterId cluster = new ClusterId(in.i64());
        String name = in.text();
        Address address = Address.parse(in.text());
        List<Address> peers = new ArrayList<>();
        while (in.remaining() > 0) {
            String peer = in.text();
            if (peer.isEmpty()) {
                break; // An older version has appended a number.
            }
            peers.add(Address.parse(peer));
        }
        return new RejoinNote(cluster, name, address, peers);
    }

    /** Returns false if the file could not be written. */
    boolean write(Path database) {
        ByteWriter out = new ByteWriter().i64(cluster.value()).text(clusterName).text(address.toString());
        peers.forEach(peer -> out.text(peer.toString()));
        return SealedFile.write(database.resolve(FILE), out);
    }

    /** Returns false if the file remains. */
    static boolean delete(Path database) {
        return database.resolve(FILE).toFile().delete() || Files.notExists(database.resolve(FILE));
    }
}
