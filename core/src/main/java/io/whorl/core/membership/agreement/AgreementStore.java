package io.whorl.core.membership.agreement;

import io.whorl.core.message.consensus.Acceptance;
import io.whorl.core.message.consensus.Ballot;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.codec.ClusterStateCodec;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.MalformedBytesException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Stores a voter's {@link Acceptor} state on disk. There is a single entry, for the epoch after the stored cluster
 * state. The batch that stores a newer cluster state deletes the entry ({@link #delete}).
 *
 * <pre>
 * entry  = varint epoch | promised ballot | accepted ballot | bytes accepted state, empty if there is none
 * ballot = varint round, 0 for none | i64 proposer, unless the round is 0
 * </pre>
 */
public final class AgreementStore {
    private static final byte FORMAT = 1;
    private static final byte[] KEY = "agreement".getBytes(StandardCharsets.US_ASCII);

    private final StorageEngine storage;

    public AgreementStore(StorageEngine storage) {
        this.storage = storage;
    }

    /**
     * Loads the voter from storage.
     *
     * @param self the id of the node that owns the storage
     * @param known the stored cluster state
     * @throws StorageException of kind {@code CORRUPTION} if the entry is unreadable or does not belong to the stored
     *     state. The node's promises are then unknown, so it must not vote again.
     */
    public Voter loadVoter(NodeId self, ClusterState known) {
        byte[] stored = storage.get(Space.META, KEY);
        if (stored == null) {
            return Voter.of(self, known);
        }
        try {
            return Voter.of(self, known).withAcceptor(decode(ChecksumEnvelope.open(FORMAT, stored)));
        } catch (MalformedBytesException | IllegalArgumentException e) {
            throw new StorageException(
                    StorageErrorType.CORRUPTION,
                    "this node's Paxos acceptor state for the epoch after " + known.epoch() + " cannot be read: "
                            + e.getMessage()
                            + (isOfNewerVersion(e)
                                    ? ". Start the node with the newer version that it was used with"
                                    : ". Check the disk. " + StorageException.REPLACE_NODE),
                    e);
        }
    }

    private static boolean isOfNewerVersion(RuntimeException failure) {
        return failure instanceof MalformedBytesException malformed
                && malformed.kind() == MalformedBytesException.MalformationType.UNKNOWN_FORMAT;
    }

    /** Writes the acceptor state. The write is not durable until the storage is synced. */
    public void save(Acceptor acceptor) {
        storage.apply(new WriteBatch().put(Space.META, KEY, ChecksumEnvelope.seal(FORMAT, encode(acceptor))));
    }

    /**
     * Adds a write to the batch that applies a function to the accepted state, if there is one. This carries the
     * acceptor state over to a cluster that is derived from this one.
     */
    public void replace(WriteBatch batch, UnaryOperator<ClusterState> mapper) {
        byte[] stored = storage.get(Space.META, KEY);
        if (stored != null) {
            Acceptor current = decode(ChecksumEnvelope.open(FORMAT, stored));
            Acceptor replaced = new Acceptor(
                    current.epoch(),
                    current.promised(),
                    current.accepted()
                            .map(accepted -> new Acceptance(accepted.ballot(), mapper.apply(accepted.state()))));
            batch.put(Space.META, KEY, ChecksumEnvelope.seal(FORMAT, encode(replaced)));
        }
    }

    /** Adds the deletion of the acceptor state to the batch that stores a newer cluster state. */
    public static void delete(WriteBatch batch) {
        batch.delete(Space.META, KEY);
    }

    static byte[] encode(Acceptor acceptor) {
        ByteWriter out = new ByteWriter().varint(acceptor.epoch());
        write(out, acceptor.promised());
        write(out, acceptor.accepted().map(Acceptance::ballot));
        out.bytes(acceptor.accepted()
                .map(accepted -> ClusterStateCodec.encode(accepted.state()))
                .orElse(new byte[0]));
        return out.toByteArray();
    }

    static Acceptor decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        long epoch = in.varint(Long.MAX_VALUE, "an epoch");
        Optional<Ballot> promised = readBallot(in);
        Optional<Ballot> acceptedIn = readBallot(in);
        byte[] state = in.bytes();
        in.expectEnd();
        return new Acceptor(
                epoch, promised, acceptedIn.map(ballot -> new Acceptance(ballot, ClusterStateCodec.decode(state))));
    }

    private static void write(ByteWriter out, Optional<Ballot> ballot) {
        out.varint(ballot.map(Ballot::round).orElse(0L));
        ballot.ifPresent(present -> out.i64(present.proposer().value()));
    }

    private static Optional<Ballot> readBallot(ByteReader in) {
        long round = in.varint(Ballot.MAX_ROUND, "a round");
        return round == 0 ? Optional.empty() : Optional.of(new Ballot(round, new NodeId(in.i64())));
    }
}
