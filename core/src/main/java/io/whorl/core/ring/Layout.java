package io.whorl.core.ring;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The placement of data in one epoch: the current ring, the moves in progress, and the target ring that they lead to.
 * Immutable.
 */
public final class Layout {
    private static final Comparator<Move> BY_PARTITION = Comparator.comparingInt(Move::partition);
    private final Ring ring;
    private final Optional<Ring> target;
    private final List<Move> moves;
    private final List<FormerReplica> formerReplicas;
    private final List<BucketResize> resizes;
    private final long[] slotChangeEpochs;
    /** The moves, indexed by partition; null if there are none. */
    private final Move[] movesByPartition;

    /**
     * Creates a layout.
     *
     * @param ring the current ring
     * @param target the target ring; empty once it has been reached
     * @param moves the moves in progress, at most one per partition
     * @param formerReplicas the former replicas that have not been dropped yet, at most one per partition and node
     * @param resizes the buckets whose N is changing
     * @param slotChangeEpochs for each partition, the epoch in which its slots last changed
     * @throws IllegalArgumentException if the arguments are inconsistent
     */
    public Layout(
            Ring ring,
            Optional<Ring> target,
            List<Move> moves,
            List<FormerReplica> formerReplicas,
            List<BucketResize> resizes,
            long[] slotChangeEpochs) {
        this.ring = Objects.requireNonNull(ring, "ring");
        this.target = target;
        this.moves = moves.stream().sorted(BY_PARTITION).toList();
        this.formerReplicas = formerReplicas.stream().sorted().toList();
        this.resizes = resizes.stream()
                .sorted(Comparator.comparingLong(BucketResize::bucket))
                .toList();
        this.slotChangeEpochs = slotChangeEpochs.clone();
        this.movesByPartition = moves.isEmpty() ? null : new Move[ring.partitions()];
        require(slotChangeEpochs.length == ring.partitions(), "one slot change epoch per partition");
        require(
                target.isEmpty() || target.get().partitions() == ring.partitions(),
                "a target ring with the same number of partitions");
        for (Move move : this.moves) {
            require(move.partition() < ring.partitions(), "moves of existing partitions");
            require(movesByPartition[move.partition()] == null, "at most one move per partition");
            movesByPartition[move.partition()] = move;
        }
        for (int i = 0; i < this.formerReplicas.size(); i++) {
            require(
                    this.formerReplicas.get(i).partition() < ring.partitions(),
                    "former replicas of existing partitions");
            require(
                    i == 0 || this.formerReplicas.get(i - 1).compareTo(this.formerReplicas.get(i)) < 0,
                    "at most one former replica per partition and node");
        }
        for (BucketResize resize : resizes) {
            require(resize.slotCounts().size() == ring.partitions(), "one slot count per partition");
        }
    }

    /** Returns a layout without moves, whose slots last changed in the given epoch. */
    public static Layout stable(Ring ring, long epoch) {
        long[] slotChangeEpochs = new long[ring.partitions()];
        Arrays.fill(slotChangeEpochs, epoch);
        return new Layout(ring, Optional.empty(), List.of(), List.of(), List.of(), slotChangeEpochs);
    }

    /** Returns true if slots are moving, or are still to move. */
    public boolean hasMovesLeft() {
        return target.isPresent() || !moves.isEmpty() || !resizes.isEmpty();
    }

    private static void require(boolean condition, String expected) {
        if (!condition) {
            throw new IllegalArgumentException("invalid layout; expected " + expected);
        }
    }

    /** Returns the ring of this epoch. */
    public Ring ring() {
        return ring;
    }

    /** Returns the target ring that the moves lead to, or empty if it has been reached. */
    public Optional<Ring> target() {
        return target;
    }

    /** Returns the moves in progress as an immutable list, ordered by partition. */
    public List<Move> moves() {
        return moves;
    }

    /** Returns the move in progress in a partition, or empty if none of its slots is moving. */
    public Optional<Move> move(int partition) {
        return movesByPartition == null ? Optional.empty() : Optional.ofNullable(movesByPartition[partition]);
    }

    /** Returns the former replicas that have not been dropped yet as an immutable list, ordered by partition. */
    public List<FormerReplica> formerReplicas() {
        return formerReplicas;
    }

    /** Returns the buckets whose N is changing as an immutable list, ordered by bucket number. */
    public List<BucketResize> resizes() {
        return resizes;
    }

    /**
     * Returns the epoch in which the slots of a partition last changed. Replicas reject requests that were made in an
     * older epoch.
     */
    public long slotChangeEpoch(int partition) {
        return slotChangeEpochs[partition];
    }

    public long[] slotChangeEpochs() {
        return slotChangeEpochs.clone();
    }

    /**
     * Returns the number of slots that a bucket has in a partition, provided that the cluster has enough members. This
     * is the bucket's N or, while N is changing, the number that the partition has reached so far.
     */
    public int slotCount(BucketDefinition bucket, int partition) {
        for (BucketResize resize : resizes) {
            if (resize.bucket() == bucket.number()) {
                return resize.slotCounts().get(partition);
            }
        }
        return bucket.options().replicas();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Layout layout
                && ring.equals(layout.ring)
                && target.equals(layout.target)
                && moves.equals(layout.moves)
                && formerReplicas.equals(layout.formerReplicas)
                && resizes.equals(layout.resizes)
                && Arrays.equals(slotChangeEpochs, layout.slotChangeEpochs);
    }

    @Override
    public int hashCode() {
        return Objects.hash(ring, target, moves, formerReplicas, resizes, Arrays.hashCode(slotChangeEpochs));
    }

    /** Returns a summary. The ring is omitted because of its size. */
    @Override
    public String toString() {
        return "Layout[" + moves.size() + " moves, " + formerReplicas.size() + " former replicas"
                + (target.isPresent() ? ", rebalancing" : "") + "]";
    }
}
