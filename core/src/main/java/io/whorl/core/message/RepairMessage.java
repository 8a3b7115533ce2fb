package io.whorl.core.message;

import io.whorl.core.message.value.Urgency;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The anti-entropy messages in which two nodes compare many shared replicas at a time, so that each node can determine
 * which dots it is missing.
 *
 * <p>Replicas are grouped into {@link #SECTIONS} sections by the lowest bits of their partition number. A node's number
 * of lanes is a power of two and at most the number of sections, so each section belongs to exactly one lane on either
 * node.
 */
public sealed interface RepairMessage extends Message {
    /** The number of sections, which is independent of the number of partitions. */
    int SECTIONS = 16;

    /** Returns the section that a replica belongs to. */
    static int section(ReplicaId replica) {
        return replica.partition() % SECTIONS;
    }

    /** Returns the part of this message that concerns one of the receiver's lanes, or empty if no part does. */
    Optional<RepairMessage> part(int lane, int lanes);

    /**
     * The changes to the sender's seen-sets of the shared replicas since the last summary that the receiver confirmed.
     */
    record Summary(long request, List<SummarySection> sections) implements RepairMessage {
        public Summary {
            sections = List.copyOf(sections);
        }

        @Override
        public long bytes() {
            long bytes = MessageSizes.MESSAGE;
            for (SummarySection section : sections) {
                bytes += MessageSizes.ENTRY * (1 + section.deltas.size());
            }
            return bytes;
        }

        @Override
        public Urgency urgency() {
            return Urgency.ANTI_ENTROPY;
        }

        @Override
        public Optional<RepairMessage> part(int lane, int lanes) {
            List<SummarySection> ofLane = new ArrayList<>();
            for (SummarySection section : sections) {
                if (section.number % lanes == lane) {
                    ofLane.add(section);
                }
            }
            if (ofLane.size() == sections.size()) {
                return Optional.of(this);
            }
            return ofLane.isEmpty() ? Optional.empty() : Optional.of(new Summary(request, ofLane));
        }

        @Override
        public long newestRetirement() {
            long newest = 0;
            for (SummarySection section : sections) {
                for (SeenSetDelta delta : section.deltas) {
                    newest = Math.max(newest, Math.max(delta.seen.retiredThrough(), delta.durable.retiredThrough()));
                }
            }
            return newest;
        }

        @Override
        public Summary mapDots(UnaryOperator<DotSet> mapper) {
            return new Summary(request, DotMapping.mapAll(sections, section -> section.mapDots(mapper)));
        }
    }

    /**
     * One section of a {@link Summary}.
     *
     * @param number the section's index, from 0
     * @param fingerprint the sum of the fingerprints of all non-empty seen-sets; equal sums are assumed to mean equal
     *     sets
     * @param durable true if everything that the sender has seen is durable
     * @param whole true if the deltas contain the complete seen-sets and replace earlier ones, false if they add to
     *     them
     * @param urgent true if the receiver should pull missing dots immediately, instead of waiting for writes that may
     *     be in flight
     * @param deltas the dots that were added to the seen-sets
     */
    record SummarySection(
            int number, long fingerprint, boolean durable, boolean whole, boolean urgent, List<SeenSetDelta> deltas) {
        public SummarySection {
            deltas = List.copyOf(deltas);
            if (number < 0 || number >= SECTIONS) {
                throw new IllegalArgumentException(
                        "section must be between 0 and " + (SECTIONS - 1) + ", but was " + number);
            }
        }

        SummarySection mapDots(UnaryOperator<DotSet> mapper) {
            return withDeltas(DotMapping.mapAll(deltas, delta -> delta.mapDots(mapper)));
        }

        /** Returns this section with other deltas. */
        public SummarySection withDeltas(List<SeenSetDelta> others) {
            return new SummarySection(number, fingerprint, durable, whole, urgent, others);
        }
    }

    /** The dots that were added to the sender's seen-set of a replica, and to the durable part of that set. */
    record SeenSetDelta(ReplicaId replica, DotSet seen, DotSet durable) {
        SeenSetDelta mapDots(UnaryOperator<DotSet> mapper) {
            DotSet mappedSeen = mapper.apply(seen);
            DotSet mappedDurable = mapper.apply(durable);
            return mappedSeen == seen && mappedDurable == durable
                    ? this
                    : new SeenSetDelta(replica, mappedSeen, mappedDurable);
        }
    }

    /**
     * The response to {@link Summary}. Each set of sections is a bit mask.
     *
     * @param known the sections for which the responding node has the requester's complete seen-sets
     * @param unknown the sections for which it does not, and which the requester must send in full
     * @param equal the known sections in which both nodes have seen exactly the same dots
     */
    record SummaryResponse(long request, int known, int unknown, int equal) implements RepairMessage, PeerResponse {
        public SummaryResponse {
            if (((known | unknown) >>> SECTIONS) != 0 || (known & unknown) != 0 || (equal & ~known) != 0) {
                throw new IllegalArgumentException("sections " + known + ", " + unknown + " and " + equal
                        + "; expected disjoint sets of " + SECTIONS + " bits, and a subset of the first");
            }
        }

        @Override
        public Optional<RepairMessage> part(int lane, int lanes) {
            int ofLane = 0;
            for (int section = lane; section < SECTIONS; section += lanes) {
                ofLane |= 1 << section;
            }
            return ((known | unknown) & ofLane) == 0
                    ? Optional.empty()
                    : Optional.of(new SummaryResponse(request, known & ofLane, unknown & ofLane, equal & ofLane));
        }
    }

    /**
     * Pushes records whose contexts contain dots that the sender has not seen, together with the bases that fill them.
     * No replica might ever pull these records. The response is {@link PushResponse} or {@link ReplicaMessage.RequestRejected}.
     */
    record Push(
            long request, ReplicaId replica, long fingerprint, DotSet bases, List<ReplicaMessage.KeyedRecord> entries)
            implements RepairMessage, PeerRequest {
        public Push {
            entries = List.copyOf(entries);
        }

        @Override
        public long bytes() {
            return MessageSizes.MESSAGE + MessageSizes.of(entries);
        }

        @Override
        public Urgency urgency() {
            return Urgency.ANTI_ENTROPY;
        }

        @Override
        public Optional<RepairMessage> part(int lane, int lanes) {
            return section(replica) % lanes == lane ? Optional.of(this) : Optional.empty();
        }

        @Override
        public Push mapDots(UnaryOperator<DotSet> mapper) {
            return new Push(
                    request,
                    replica,
                    fingerprint,
                    mapper.apply(bases),
                    DotMapping.mapAll(entries, entry -> entry.mapDots(mapper)));
        }

        @Override
        public NamedDots namedDots() {
            return NamedDots.toStore(NamedDots.of(entries, bases));
        }
    }

    /** Confirms that the records of a {@link Push} were merged. */
    record PushResponse(long request, ReplicaId replica) implements RepairMessage, PeerResponse {
        @Override
        public Optional<RepairMessage> part(int lane, int lanes) {
            return section(replica) % lanes == lane ? Optional.of(this) : Optional.empty();
        }
    }
}
