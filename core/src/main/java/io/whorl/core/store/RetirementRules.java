package io.whorl.core.store;

import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSetCodec;
import io.whorl.core.version.RetiredIncarnations;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * The rules of actor retirement for a replica: which dots of frozen and retired actors it accepts, and what it reports
 * about them. All methods are pure functions.
 *
 * <p>See the section on actor retirement in docs/internals/cluster.md.
 */
public final class RetirementRules {
    private RetirementRules() {}

    /**
     * Returns those of a sender's dots whose actors were frozen after the sender last reported. The sender may have
     * lost these dots since, or may be relaying dots that another node has lost. A replica must therefore not accept
     * them unless it has already seen them.
     *
     * @param asOf the newest freeze for which the sender has reported
     */
    public static DotSet frozenDots(DotSet dots, RetirementState retirement, long asOf) {
        return asOf >= retirement.latestNumber()
                ? DotSet.empty()
                : dots.only(actor -> retirement.numberOf(actor.incarnation()) > asOf);
    }

    /** Returns true if a replica with the given seen-set may accept a message that contains these unconfirmed dots. */
    public static boolean accepts(DotSet frozenDots, DotSet seen, RetiredIncarnations retired) {
        // Once the seen-set has replaced an actor by a retirement number, it cannot show which of its dots were seen.
        boolean verifiable = frozenDots
                .only(actor -> retired.isRetired(actor.incarnation(), seen.retiredThrough()))
                .isEmpty();
        return verifiable && seen.containsAll(frozenDots);
    }

    /**
     * Returns a fingerprint of what a replica has seen of the selected incarnations, or zero if it has seen nothing.
     * The fingerprint covers their dots, the seen-set's retirement number and, for each key, their dots that only the
     * record's own context contains. Replicas that agree on all of these have the same fingerprint.
     *
     * @param ownContexts the stripped contexts of the records that have one
     */
    static long fingerprint(ReplicaId id, DotSet seen, Map<ByteKey, DotSet> ownContexts, LongPredicate incarnations) {
        DotSet dots = seen.only(actor -> incarnations.test(actor.incarnation()));
        ByteWriter out = new ByteWriter().i64(id.bucket());
        out.i32(id.partition()).varint(seen.retiredThrough());
        DotSetCodec.write(out, dots);
        boolean empty = dots.isEmpty() && seen.retiredThrough() == 0;
        for (Map.Entry<ByteKey, DotSet> ownContext : ownContexts.entrySet()) {
            DotSet beyond = ownContext
                    .getValue()
                    .only(actor -> incarnations.test(actor.incarnation()))
                    .minus(seen);
            if (!beyond.isEmpty()) {
                empty = false;
                byte[] key = ownContext.getKey().bytes();
                out.varint(key.length).raw(key);
                DotSetCodec.write(out, beyond);
            }
        }
        return empty ? 0 : KeyHash.of(out.toByteArray());
    }
}
