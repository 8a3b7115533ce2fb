package io.whorl.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.history.HistoryEntry.Action;
import io.whorl.history.HistoryEntry.CoordinatorValues;
import io.whorl.history.HistoryEntry.Outcome;
import io.whorl.history.HistoryEntry.Read;
import io.whorl.history.HistoryEntry.ReplacedValues;
import io.whorl.history.HistoryEntry.SeenValues;
import io.whorl.history.HistoryEntry.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the checker with small fixed histories, to show that it accepts valid ones and rejects invalid ones. */
class HistoryCheckTest {
    private static final ReplacedValues NO_CONTEXT = new CoordinatorValues();

    private final List<HistoryEntry> history = new ArrayList<>();
    private long now;

    @Test
    void accepts_an_empty_history_with_no_values() {
        assertValid();
    }

    @Test
    void an_acknowledged_put_must_be_present() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        assertValid("a");
        assertViolation("lost: a");
    }

    @Test
    void a_replaced_value_must_be_absent_and_its_successor_present() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        put("b", seen("a"), Outcome.ACKNOWLEDGED);
        assertValid("b");
        assertViolation("resurrected: a", "a", "b");
        assertThat(violations("a")).hasSize(2).anyMatch(line -> line.startsWith("lost: b"));
        assertViolation("lost: b");
    }

    @Test
    void concurrent_puts_must_both_be_present() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        put("b", seen(), Outcome.ACKNOWLEDGED);
        assertValid("a", "b");
        assertViolation("lost: a", "b");
        assertViolation("lost: b", "a");
    }

    @Test
    void a_delete_removes_only_the_values_that_it_had_seen() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        put("b", seen(), Outcome.ACKNOWLEDGED);
        write(null, seen("a"), Outcome.ACKNOWLEDGED);
        assertValid("b");
        assertViolation("lost: b");
        assertViolation("resurrected: a", "a", "b");
    }

    @Test
    void a_put_with_an_unknown_outcome_may_be_present_or_absent() {
        put("a", seen(), Outcome.UNKNOWN);
        assertValid();
        assertValid("a");
    }

    @Test
    void a_value_seen_only_by_a_write_with_an_unknown_outcome_may_be_present_or_absent() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        write(null, seen("a"), Outcome.UNKNOWN);
        assertValid();
        assertValid("a");
    }

    @Test
    void a_write_with_an_unknown_outcome_explains_only_the_absence_of_values_that_it_had_seen() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        put("b", seen(), Outcome.ACKNOWLEDGED);
        put("c", seen("b"), Outcome.UNKNOWN);
        assertValid("a", "b");
        assertValid("a", "c");
        assertViolation("lost: a", "c");
    }

    @Test
    void a_rejected_write_neither_replaces_nor_adds_a_value() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        put("b", seen("a"), Outcome.NOT_APPLIED);
        assertValid("a");
        assertViolation("lost: a");
        assertViolation("not applied: b", "a", "b");
    }

    @Test
    void a_chain_through_a_rejected_write_does_not_explain_a_loss() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        put("b", seen("a"), Outcome.NOT_APPLIED);
        put("c", seen("b"), Outcome.ACKNOWLEDGED);
        assertViolation("lost: a", "c");
    }

    @Test
    void a_chain_of_writes_leaves_its_last_value() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        put("b", seen("a"), Outcome.UNKNOWN);
        put("c", seen("b"), Outcome.ACKNOWLEDGED);
        assertValid("c");
        assertViolation("resurrected: b", "b", "c");
        assertViolation("lost: c", "a");
    }

    @Test
    void a_put_without_a_context_may_replace_a_put_that_started_before_it_completed() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        put("b", NO_CONTEXT, Outcome.ACKNOWLEDGED);
        assertValid("b");
        assertValid("a", "b");
        assertViolation("lost: b", "a");
    }

    @Test
    void a_put_without_a_context_cannot_replace_a_put_that_started_after_it_completed() {
        put("a", NO_CONTEXT, Outcome.ACKNOWLEDGED);
        put("b", NO_CONTEXT, Outcome.ACKNOWLEDGED);
        assertViolation("lost: b", "a");
        history.clear();
        put("a", NO_CONTEXT, Outcome.UNKNOWN);
        put("b", NO_CONTEXT, Outcome.ACKNOWLEDGED);
        assertValid("a"); // the first put may have taken effect last
    }

    @Test
    void detects_an_invented_value_in_the_final_state_or_in_a_read() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        assertViolation("invented: x", "a", "x");
        add("k", Outcome.ACKNOWLEDGED, new Read(List.of("x")));
        assertViolation("invented: x", "a");
    }

    @Test
    void a_value_of_another_key_counts_as_invented() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        add("other", Outcome.ACKNOWLEDGED, new Write("b", seen()));
        assertThat(HistoryCheck.violations(history, Map.of("k", Set.of("a", "b"), "other", Set.of("b"))))
                .singleElement()
                .asString()
                .startsWith("invented: b of key k");
    }

    @Test
    void detects_a_read_of_a_future_or_rejected_put() {
        add("k", Outcome.ACKNOWLEDGED, new Read(List.of("a")));
        put("a", seen(), Outcome.ACKNOWLEDGED);
        assertViolation("too early: a", "a");
        history.clear();
        put("a", seen(), Outcome.NOT_APPLIED);
        add("k", Outcome.ACKNOWLEDGED, new Read(List.of("a")));
        assertViolation("not applied: a");
    }

    @Test
    void rejects_a_history_that_puts_a_value_twice() {
        put("a", seen(), Outcome.ACKNOWLEDGED);
        put("a", seen(), Outcome.ACKNOWLEDGED);
        assertThatThrownBy(() -> violations("a"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("put twice");
    }

    private static ReplacedValues seen(String... values) {
        return new SeenValues(Set.of(values));
    }

    private void put(String value, ReplacedValues replaced, Outcome outcome) {
        write(value, replaced, outcome);
    }

    private void write(String value, ReplacedValues replaced, Outcome outcome) {
        add("k", outcome, new Write(value, replaced));
    }

    /**
     * Adds an operation that starts after the previous one has completed, unless the outcome of the previous one is
     * unknown.
     */
    private void add(String key, Outcome outcome, Action action) {
        long startNanos = ++now;
        long endNanos = ++now;
        history.add(new HistoryEntry(
                "client",
                key,
                startNanos,
                outcome == Outcome.UNKNOWN ? HistoryEntry.NEVER : endNanos,
                outcome,
                action));
    }

    private List<String> violations(String... finalValues) {
        return HistoryCheck.violations(history, Map.of("k", Set.of(finalValues)));
    }

    private void assertValid(String... finalValues) {
        assertThat(violations(finalValues)).isEmpty();
    }

    private void assertViolation(String prefix, String... finalValues) {
        assertThat(violations(finalValues)).singleElement().asString().startsWith(prefix);
    }
}
