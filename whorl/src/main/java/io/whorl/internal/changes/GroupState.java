package io.whorl.internal.changes;

import io.whorl.core.feature.changes.ChangeToken;
import io.whorl.core.feature.changes.FollowPosition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Everything that the consumers of a group share. It is the value of one register, so each change of it is atomic.
 *
 * @param id a random number, which tells the group from an earlier one with the same name
 * @param epoch increases whenever positions are discarded. A stream that began in an earlier epoch saves no positions
 * @param barrier increases with each call of {@code awaitCurrent}
 * @param progress the group's keys, and the position of each partition
 * @param seats the consumers, in the order of their arrival. Their ranges do not overlap
 * @param redeliveries the keys that a former owner has handled late, failing keys that a position may cover, and
 *     the marks of {@link BusyKeys}
 */
public record GroupState(
        long id, long epoch, long barrier, ChangeToken progress, List<GroupSeat> seats, List<Redelivery> redeliveries) {

    /** The partitions from {@code first} to {@code end}, exclusive. */
    public record PartitionSpan(int first, int end) {
        static final PartitionSpan NONE = new PartitionSpan(0, 0);

        /** Returns the number of partitions. */
        public int size() {
            return end - first;
        }

        boolean contains(int partition) {
            return partition >= first && partition < end;
        }

        boolean overlaps(PartitionSpan other) {
            return first < other.end && other.first < end;
        }
    }

    /**
     * What a consumer has last written about itself.
     *
     * @param heartbeat increases with each of its writes
     * @param silentMillis for how long another consumer knew the heartbeat to be unchanged when it wrote the group
     * @param owned the partitions that no other consumer may claim
     * @param reachedBarrier the consumer has handled the changes of its partitions that preceded this barrier
     */
    public record GroupSeat(
            long consumer,
            long heartbeat,
            long silentMillis,
            PartitionSpan owned,
            long reachedBarrier,
            long lagMillis) {
        GroupSeat owning(PartitionSpan partitions) {
            return new GroupSeat(consumer, heartbeat, silentMillis, partitions, 0, lagMillis);
        }

        GroupSeat reaching(long barrier) {
            return new GroupSeat(consumer, heartbeat, silentMillis, owned, barrier, lagMillis);
        }

        GroupSeat silentFor(long millis) {
            return new GroupSeat(consumer, heartbeat, millis, owned, reachedBarrier, lagMillis);
        }

        GroupSeat renewed(long nextHeartbeat, long currentLagMillis) {
            return new GroupSeat(consumer, nextHeartbeat, 0, owned, reachedBarrier, currentLagMillis);
        }
    }

    /** @param id tells this request from a later one for the same key */
    public record Redelivery(long id, byte[] key) {}

    /** Returns a group without consumers, which has handled nothing. */
    static GroupState create(long id, ChangesHandle<?, ?> changes) {
        ChangeToken unknown = new ChangeToken(
                changes.bucket().cluster(),
                changes.bucket().definition().number(),
                changes.scope().prefix(),
                changes.scope().firstPartition(),
                Collections.nCopies(changes.scope().partitions(), FollowPosition.UNKNOWN));
        return new GroupState(id, 0, 0, unknown, List.of(), List.of());
    }

    /** Returns all partitions of the group. */
    public PartitionSpan partitions() {
        return new PartitionSpan(progress.firstPartition(), progress.endPartition());
    }

    // ---- consumers

    Optional<GroupSeat> seat(long consumer) {
        return seats.stream().filter(seat -> seat.consumer() == consumer).findFirst();
    }

    /** Returns the partitions that a consumer should own: an equal part, by the order of arrival. */
    PartitionSpan target(long consumer) {
        int index = seats.indexOf(seat(consumer).orElseThrow());
        int count = partitions().size();
        int first = progress.firstPartition() + count * index / seats.size();
        int end = progress.firstPartition() + count * (index + 1) / seats.size();
        return first == end ? PartitionSpan.NONE : new PartitionSpan(first, end);
    }

    boolean isUnowned(PartitionSpan span) {
        return seats.stream().noneMatch(seat -> seat.owned().overlaps(span));
    }

    /** Replaces the seat of the same consumer, or adds the seat last. */
    GroupState with(GroupSeat changed) {
        List<GroupSeat> next = new ArrayList<>(seats);
        seat(changed.consumer()).ifPresentOrElse(old -> next.set(next.indexOf(old), changed), () -> next.add(changed));
        return withSeats(next);
    }

    GroupState without(Set<Long> consumers) {
        return withSeats(seats.stream()
                .filter(seat -> !consumers.contains(seat.consumer()))
                .toList());
    }

    GroupState withSeats(List<GroupSeat> next) {
        return new GroupState(id, epoch, barrier, progress, List.copyOf(next), redeliveries);
    }

    // ---- positions

    GroupState withPositions(PartitionSpan span, List<FollowPosition> handled) {
        List<FollowPosition> all = new ArrayList<>(progress.positions());
        Collections.copy(all.subList(span.first() - progress.firstPartition(), all.size()), handled);
        ChangeToken next = new ChangeToken(
                progress.cluster(), progress.bucket(), progress.prefix(), progress.firstPartition(), List.copyOf(all));
        return new GroupState(id, epoch, barrier, next, seats, redeliveries);
    }

    /** Discards the positions of some partitions, so that their owners deliver all their keys, and a {@code Missed}. */
    public GroupState rewound(PartitionSpan span) {
        ChangeToken next = withPositions(span, Collections.nCopies(span.size(), FollowPosition.UNKNOWN)).progress;
        List<GroupSeat> behind = seats.stream().map(seat -> seat.reaching(0)).toList();
        return new GroupState(id, epoch + 1, barrier, next, behind, redeliveries);
    }

    GroupState with(Redelivery added) {
        return withRedeliveries(
                Stream.concat(redeliveries.stream(), Stream.of(added)).toList());
    }

    GroupState withoutRedeliveries(Set<Long> ids) {
        return withRedeliveries(
                redeliveries.stream().filter(entry -> !ids.contains(entry.id())).toList());
    }

    private GroupState withRedeliveries(List<Redelivery> next) {
        return new GroupState(id, epoch, barrier, progress, seats, next);
    }

    // ---- barriers

    GroupState withNextBarrier() {
        return new GroupState(id, epoch, barrier + 1, progress, seats, redeliveries);
    }

    /** Returns true if every partition has an owner that has reached a barrier, and no key awaits its redelivery. */
    boolean hasReached(long awaited) {
        int reached = seats.stream()
                .filter(seat -> seat.reachedBarrier() >= awaited)
                .mapToInt(seat -> seat.owned().size())
                .sum();
        return reached == partitions().size() && redeliveries.isEmpty();
    }
}
