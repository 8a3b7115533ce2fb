package io.whorl.core.coordinate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.RetiredIncarnations;
import io.whorl.core.version.Sibling;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which of the reported values a write removes. */
class ReplicaReportsTest {
    private static final long DELETE = Long.MAX_VALUE;
    private static final Dot WRITE = dot(5, 1);
    private static final Dot OLDER = dot(1, 1);
    private static final Dot NEWER = dot(2, 1);
    private static final Dot REPLACED = dot(3, 1);

    private final ReplicaReports reports = new ReplicaReports();

    @Test
    void nothing_is_removed_if_the_write_is_the_only_sibling() {
        report(List.of(sibling(WRITE, 10)), REPLACED);
        assertThat(reports.replacedBy(WRITE, 10)).isEmpty();
        assertThat(reports.replacedBy(WRITE, DELETE)).isEmpty();
    }

    @Test
    void a_put_removes_older_values_and_their_history_but_keeps_newer_values() {
        report(List.of(sibling(WRITE, 10), sibling(OLDER, 9)), REPLACED);
        report(List.of(sibling(WRITE, 10), sibling(NEWER, 11)));
        assertThat(reports.replacedBy(WRITE, 10).map(RemovalTarget::dots))
                .contains(DotSet.of(List.of(OLDER, REPLACED)));
    }

    @Test
    void a_put_removes_nothing_if_all_other_values_are_newer() {
        report(List.of(sibling(WRITE, 10), sibling(NEWER, 11)), REPLACED);
        assertThat(reports.replacedBy(WRITE, 10)).isEmpty();
    }

    @Test
    void a_delete_removes_all_reported_values() {
        report(List.of(sibling(OLDER, 9), sibling(NEWER, 11)), WRITE);
        assertThat(reports.replacedBy(WRITE, DELETE).map(RemovalTarget::dots))
                .contains(DotSet.of(List.of(OLDER, NEWER)));
    }

    @Test
    void of_two_puts_with_the_same_timestamp_exactly_one_removes_the_other() {
        report(List.of(sibling(WRITE, 10), sibling(OLDER, 10)));
        assertThat(reports.replacedBy(WRITE, 10).map(RemovalTarget::dots)).contains(DotSet.of(OLDER));
        assertThat(reports.replacedBy(OLDER, 10)).isEmpty();
    }

    @Test
    void a_newer_value_of_a_retired_actor_stays_although_the_context_covers_that_actor() {
        RetiredIncarnations closed =
                RetiredIncarnations.none().with(1, List.of(NEWER.actor().incarnation()));
        reports.add(new Record(
                sorted(List.of(sibling(WRITE, 10), sibling(OLDER, 9), sibling(NEWER, 11))),
                DotSet.ofRetired(1, closed)));
        assertThat(reports.replacedBy(WRITE, 10).map(RemovalTarget::dots)).contains(DotSet.of(OLDER));
    }

    @Test
    void a_report_has_seen_the_bases_that_it_omits() {
        reports.add(new ReplicaMessage.KeyedRecord(new byte[1], Record.empty(), DotSet.empty()), DotSet.of(REPLACED));

        assertThat(reports.showingRemoved(REPLACED, 9)).isPresent();
    }

    @Test
    void a_put_removes_the_result_of_a_concurrent_update_but_no_newer_put_of_the_same_actor() {
        Dot put = dot(2, 2);
        Record both = new Record(List.of(sibling(NEWER, 11), sibling(put, 12)), DotSet.empty());
        reports.add(new ReplicaMessage.KeyedRecord(new byte[1], both, DotSet.of(NEWER)), DotSet.empty());

        RemovalTarget target = reports.replacedBy(WRITE, 10).orElseThrow();

        assertThat(target.dots()).isEqualTo(DotSet.of(NEWER));
        assertThat(target.timestamps()).containsExactly(11L);
    }

    @Test
    void a_removal_does_not_cover_the_original_of_a_touched_value_that_it_spares() {
        report(List.of(sibling(OLDER, 9), new Sibling(NEWER, null, 11, 60_000)), REPLACED);

        assertThat(reports.replacedBy(WRITE, 10).map(RemovalTarget::dots)).contains(DotSet.of(OLDER));
    }

    @Test
    void a_touched_value_is_not_taken_for_removed_by_a_replica_that_has_missed_it_or_has_a_copy() {
        report(List.of());
        report(List.of(sibling(NEWER, 9)), OLDER);

        assertThat(reports.showingRemoved(OLDER, 9)).isEmpty();
    }

    @Test
    void an_acknowledgement_has_seen_the_bases_that_it_omits() {
        reports.add(new ReplicaMessage.Acknowledge(1, new ReplicaId(1, 0), Record.empty(), DotSet.of(REPLACED)));

        assertThat(reports.showingRemoved(REPLACED, 9)).isPresent();
    }

    private void report(List<Sibling> siblings, Dot... seen) {
        reports.add(new Record(sorted(siblings), DotSet.of(Arrays.asList(seen))));
    }

    private static List<Sibling> sorted(List<Sibling> siblings) {
        return siblings.stream().sorted(Comparator.comparing(Sibling::dot)).toList();
    }

    private static Sibling sibling(Dot dot, long timestamp) {
        return new Sibling(dot, null, timestamp, 0);
    }

    private static Dot dot(long run, long counter) {
        return new Dot(new Actor(run, 0, ActorRole.REPLICA), counter);
    }
}
