package io.whorl.cli.cluster;

import io.whorl.internal.CountedNoun;
import java.util.List;
import java.util.Optional;

/** The line of {@code whorl status} about transactions. */
final class TransactionSummary {
    private TransactionSummary() {}

    /** Returns the sums of the members' counters, or empty if they have counted nothing. */
    static Optional<String> of(List<MemberHealth> members) {
        long committed = sum(members, "transactions_committed");
        long conflicts = sum(members, "transaction_conflicts");
        long stalled = sum(members, "transactions_stalled");
        if (committed + conflicts + stalled == 0) {
            return Optional.empty();
        }
        return Optional.of("transactions since the members started: " + committed + " committed, "
                + CountedNoun.of(conflicts, "conflict") + ", " + stalled + " aborted as stalled");
    }

    private static long sum(List<MemberHealth> members, String counter) {
        return members.stream()
                .mapToLong(member -> member.metrics().counters().getOrDefault(counter, 0L))
                .sum();
    }
}
