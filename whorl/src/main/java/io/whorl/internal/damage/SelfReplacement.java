package io.whorl.internal.damage;

import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.membership.MembershipStore;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.LastCopyCheck;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.store.StoredRegisters;
import io.whorl.internal.HostOptions;
import io.whorl.storage.damage.DamageMarker;
import io.whorl.storage.damage.SetAsideDatabases;
import io.whorl.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a member whose database is damaged beyond repair start as a new node at its own address.
 *
 * <p>Such a member may have lost votes and promises, so it must not continue under its identity. It sets the database
 * aside, and asks to join like any node with an empty directory. The cluster agrees only if the other members have all
 * data ({@link LastCopyCheck}). A node that ends before it is admitted puts the database back.
 *
 * <p>The members cannot know of writes that only this node has. A database that still opens is therefore used until
 * the peers have its writes. It then stays on the disk as a whole.
 *
 * <p>An ephemeral node treats the database of a membership that has ended in the same way, at any address.
 */
public final class SelfReplacement {
    private static final Logger LOG = LoggerFactory.getLogger(SelfReplacement.class);

    private final Config config;
    private final Path directory;
    private final Path database;
    private final SetAsideDatabases setAside;

    /** Present if this incarnation has started in the place of a damaged or former member. */
    private Optional<RejoinNote> rejoining = Optional.empty();

    private Optional<RejoinNote> storedNote = Optional.empty();
    private ClusterState notedState;
    private boolean wasNotAdmitted;
    private boolean isFormerMember;

    public SelfReplacement(Config config, Path directory) {
        DataDirectory data = new DataDirectory(directory.toAbsolutePath().normalize());
        this.config = config;
        this.directory = directory;
        this.database = data.database();
        this.setAside = new SetAsideDatabases(data);
    }

    /**
     * Opens the node's database, or an empty one in the place of a damaged one.
     *
     * @param address returns the address at which the other nodes reach this one, if any
     */
    public StorageEngine open(Supplier<Optional<Address>> address) {
        if (setAside.isMoveInterrupted()) {
            putBack();
        }
        StorageEngine engine;
        try {
            engine = ReplacementMarker.NOT_ADMITTED.isIn(database) ? openDamagedEngine() : openEngine();
        } catch (StorageException e) {
            if (e.kind() != StorageErrorType.CORRUPTION) {
                throw e;
            }
            Optional<RejoinNote> note = ownNote(address);
            if (note.isPresent()) {
                return replace(note.get(), e);
            }
            engine = openDamagedEngine();
        }
        try {
            return keepOrReplace(engine, address);
        } catch (Throwable e) {
            engine.close();
            throw e;
        }
    }

    private StorageEngine keepOrReplace(StorageEngine engine, Supplier<Optional<Address>> address) {
        if (setAside.latest().isPresent() && hasNoCluster(engine)) {
            // The process has died during an attempt.
            engine.close();
            putBack();
            return open(address);
        }
        wasNotAdmitted = ReplacementMarker.NOT_ADMITTED.delete(database);
        Optional<RejoinNote> former = endedMembership(engine, address);
        if (former.isPresent()) {
            return joinAfresh(engine, former.get());
        }
        Optional<StorageException> damage = damage();
        Optional<RejoinNote> note = damage.flatMap(any -> ownNote(address));
        boolean hasTriedHandOver = ReplacementMarker.HANDING_OVER.isIn(database);
        if (note.isEmpty() || wasNotAdmitted || !hasTriedHandOver) {
            if (damage.isPresent()) {
                // Written in advance, because the damage may end this incarnation at any point.
                ReplacementMarker.HANDING_OVER.write(database);
            } else {
                ReplacementMarker.HANDING_OVER.delete(database);
            }
            storedNote = RejoinNote.read(database);
            return engine;
        }
        engine.close();
        return replace(note.get(), damage.get());
    }

    private Optional<RejoinNote> endedMembership(StorageEngine engine, Supplier<Optional<Address>> address) {
        if (!config.get(NodeOptions.EPHEMERAL)) {
            return Optional.empty();
        }
        MembershipStore store = new MembershipStore(engine);
        return StorageFailure.<Optional<ClusterState>>getUnlessCorrupt(
                        store::stateAfterMembership, damage -> Optional.empty())
                .filter(state -> state.name().equals(config.get(NodeOptions.CLUSTER_NAME)))
                .flatMap(state -> address.get()
                        .map(own -> RejoinNote.ofFormerMember(
                                state, store.identity().orElseThrow().node(), own)));
    }

    private StorageEngine joinAfresh(StorageEngine engine, RejoinNote note) {
        if (StorageFailure.getUnlessCorrupt(() -> hasNoData(engine), damage -> false)) {
            ReplacementMarker.EMPTY.write(database);
        }
        if (StorageFailure.getUnlessCorrupt(() -> hasEntries(engine, Space.HINTS), damage -> true)) {
            ReplacementMarker.REDUNDANT.delete(database);
        }
        note.write(database);
        engine.close();
        try {
            setAside.setAsideFormer();
        } catch (IOException e) {
            throw new StorageException(
                    StorageErrorType.IO,
                    "the database of the former member cannot be set aside: " + e
                            + ". Start the node with an empty directory",
                    e);
        }
        LOG.info(
                "{} was the directory of a member that has left or was removed. This node joins as a new one",
                directory);
        isFormerMember = true;
        return openReplacement(note);
    }

    private static boolean hasNoData(StorageEngine engine) {
        return !hasEntries(engine, Space.RECORDS)
                && !hasEntries(engine, Space.HINTS)
                && StoredRegisters.all(engine).isEmpty();
    }

    private static boolean hasEntries(StorageEngine engine, Space space) {
        try (StorageEngine.Cursor entries = engine.scanOnce(space, new byte[0], null)) {
            return entries.next();
        }
    }

    /** A node with another address or cluster name would not take the member's place. Its directory may be a copy. */
    private Optional<RejoinNote> ownNote(Supplier<Optional<Address>> address) {
        return RejoinNote.read(database)
                .filter(note -> note.clusterName().equals(config.get(NodeOptions.CLUSTER_NAME)))
                .filter(note -> address.get().equals(Optional.of(note.address())));
    }

    private StorageEngine replace(RejoinNote note, StorageException damage) {
        try {
            setAside.setAside();
        } catch (IOException e) {
            damage.addSuppressed(e);
            throw damage;
        }
        LOG.warn(
                "The damaged database is set aside as {}, and this node asks to be rebuilt from the other members. If they refuse, the database is put back, and the advice at the end of this message applies. The damage: {}",
                setAside.latest().orElseThrow(),
                damage.getMessage());
        return openReplacement(note);
    }

    private StorageEngine openReplacement(RejoinNote note) {
        rejoining = Optional.of(note);
        try {
            return openEngine();
        } catch (Throwable e) {
            try {
                putBack();
            } catch (RuntimeException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
    }

    private StorageEngine openEngine() {
        return config.get(HostOptions.MEMORY).storage(directory);
    }

    /** A database that the cluster cannot replace may have the only copy of what is still readable. */
    private StorageEngine openDamagedEngine() {
        return config.get(HostOptions.MEMORY).damagedStorage(directory);
    }

    /** Returns the protocol's options, with which a replacement can only join its former cluster. */
    public Config configure(Config options) {
        return rejoining
                .map(note -> options.with(NodeOptions.REJOINS, note.cluster())
                        .with(NodeOptions.FORMER_MEMBER, isFormerMember)
                        .with(
                                NodeOptions.CONTACT_POINTS,
                                Stream.concat(options.get(NodeOptions.CONTACT_POINTS).stream(), note.peers().stream())
                                        .distinct()
                                        .toList()))
                .orElse(options);
    }

    /** Returns the reason to stop the node, if its database has a file that cannot be repaired. */
    Optional<StorageException> damage() {
        return new DamageMarker(database)
                .table()
                .map(
                        table -> new StorageException(
                                StorageErrorType.CORRUPTION,
                                database.resolve(table)
                                        + " cannot be repaired. Check the disk. When the node starts again with the same directory and address, it is rebuilt from the other members"));
    }

    /** Lets the next start replace the database. */
    void endHandOver() {
        ReplacementMarker.HANDING_OVER.write(database);
    }

    /** Makes the next start continue to pass the writes on, because the database still works. */
    void suspendHandOver() {
        ReplacementMarker.HANDING_OVER.delete(database);
    }

    /** Keeps the {@link RejoinNote} up to date. Returns true if there is one. Callable on any thread. */
    synchronized boolean note(ClusterState state, NodeId self) {
        if (state != notedState && !isRemovedByOwnAttempt(state, self)) {
            Optional<RejoinNote> note = RejoinNote.of(state, self);
            if (note.equals(storedNote)
                    || (note.isPresent() ? note.get().write(database) : RejoinNote.delete(database))) {
                storedNote = note;
                notedState = state;
            }
        }
        return storedNote.isPresent();
    }

    /** The cluster may admit a replacement just after that has given up. The next start must then try again. */
    private boolean isRemovedByOwnAttempt(ClusterState state, NodeId self) {
        return wasNotAdmitted
                && state.member(self)
                        .filter(member -> member.status() != Member.MembershipStatus.REMOVED)
                        .isEmpty();
    }

    /** Returns the databases of a cluster that were set aside, oldest first. */
    List<Path> damagedDatabases(ClusterId cluster) {
        return setAside.databases().stream()
                .filter(damaged -> RejoinNote.read(damaged)
                        .filter(note -> note.cluster().equals(cluster))
                        .isPresent())
                .toList();
    }

    /** Records that the cluster has removed this member without giving up any of its writes. */
    void markRedundant() {
        ReplacementMarker.REDUNDANT.write(database);
    }

    /**
     * Returns the databases of former members that the cluster has not needed, except for the last one that was set aside. That
     * one stays for an operator who misses a write whose request had a lower quorum than its bucket.
     */
    List<Path> redundantDatabases(ClusterId cluster) {
        List<Path> all = damagedDatabases(cluster);
        return all.stream()
                .limit(Math.max(0, all.size() - 1))
                .filter(ReplacementMarker.REDUNDANT::isIn)
                .toList();
    }

    /** Returns the databases that were set aside and have no data. */
    List<Path> emptyDatabases() {
        return setAside.databases().stream()
                .filter(ReplacementMarker.EMPTY::isIn)
                .toList();
    }

    SetAsideDatabases setAside() {
        return setAside;
    }

    /** Closes the engine, which nothing else may be using, and undoes a replacement that the cluster has not admitted. */
    public void close(StorageEngine engine) {
        boolean hasFailed;
        try (engine) {
            hasFailed = rejoining.isPresent() && hasNoCluster(engine);
        }
        if (hasFailed) {
            putBack();
        }
    }

    private static boolean hasNoCluster(StorageEngine engine) {
        return StorageFailure.getUnlessCorrupt(() -> !new MembershipStore(engine).hasState(), damage -> false);
    }

    private void putBack() {
        setAside.latest().ifPresent(ReplacementMarker.NOT_ADMITTED::write);
        try {
            setAside.putBack();
        } catch (IOException e) {
            throw new StorageException(
                    StorageErrorType.IO,
                    "the damaged database cannot be moved back to " + database + ": " + e
                            + ". Check the disk, and start the node again",
                    e);
        }
    }
}
