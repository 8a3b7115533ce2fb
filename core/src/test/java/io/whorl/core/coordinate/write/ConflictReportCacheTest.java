package io.whorl.core.coordinate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.ReplicaMessage.Replicate;
import io.whorl.core.message.value.AcknowledgementContent;
import io.whorl.core.replica.BatchMergeResult;
import io.whorl.core.replica.RecordExcerpt;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConflictReportCacheTest {
    private static final long INCARNATION = 5;

    private final ConflictReportCache cache = new ConflictReportCache();
    private final Dot dot = new Dot(new Actor(7, 0, ActorRole.REPLICA), 1);
    private final RecordExcerpt report =
            new RecordExcerpt(new Record(List.of(new Sibling(dot, new byte[3], 1, 0)), DotSet.empty()), DotSet.empty());

    private static Replicate message(long request, boolean reportSiblings) {
        return new Replicate(
                request,
                new ReplicaId(1, 0),
                0,
                new byte[1],
                Record.empty(),
                DotSet.empty(),
                DotSet.empty(),
                1,
                reportSiblings,
                AcknowledgementContent.NONE,
                false);
    }

    @Test
    void a_repeated_message_gets_the_same_report_as_the_first() {
        RecordExcerpt first = cache.reportFor(INCARNATION, message(1, true), report);
        assertThat(first.record().siblings()).allMatch(Sibling::isWithheld).hasSize(1);
        assertThat(cache.reportFor(INCARNATION, message(1, true), null)).isSameAs(first);
    }

    @Test
    void a_report_is_returned_only_to_the_request_that_asked_for_it() {
        cache.reportFor(INCARNATION, message(1, true), report);
        assertThat(cache.reportFor(INCARNATION, message(2, true), null)).isNull();
        assertThat(cache.reportFor(INCARNATION + 1, message(1, true), null)).isNull();
        assertThat(cache.reportFor(INCARNATION, message(1, false), report)).isNull();
    }

    @Test
    void a_report_keeps_its_context() {
        DotSet bases = DotSet.range(dot.actor(), 1, 5);

        assertThat(cache.reportFor(INCARNATION, message(1, true), new RecordExcerpt(report.record(), bases))
                        .bases())
                .isEqualTo(bases);
    }

    @Test
    void the_report_for_a_batch_is_repeated_only_to_its_sender() {
        ReplicaMessage.ReplicateAll batch =
                new ReplicaMessage.ReplicateAll(1, new ReplicaId(1, 0), 0, List.of(), DotSet.empty(), 1, true);
        BatchMergeResult first = new BatchMergeResult(
                true,
                List.of(new ReplicaMessage.KeyedRecord(new byte[1], report.record(), DotSet.empty())),
                DotSet.empty());
        BatchMergeResult nothing = new BatchMergeResult(false, List.of(), DotSet.empty());

        cache.reportFor(INCARNATION, batch, first);

        assertThat(cache.reportFor(INCARNATION, batch, nothing)).isSameAs(first);
        assertThat(cache.reportFor(INCARNATION + 1, batch, nothing)).isSameAs(nothing);
    }
}
