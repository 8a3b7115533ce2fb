package io.whorl.core.handoff;

import static io.whorl.core.handoff.HintFixtures.A;
import static io.whorl.core.handoff.HintFixtures.B;
import static io.whorl.core.handoff.HintFixtures.BUCKET;
import static io.whorl.core.handoff.HintFixtures.REPLICA;
import static io.whorl.core.handoff.HintFixtures.RUN;
import static io.whorl.core.handoff.HintFixtures.bytes;
import static io.whorl.core.handoff.HintFixtures.dot;
import static io.whorl.core.handoff.HintFixtures.keys;
import static io.whorl.core.handoff.HintFixtures.record;
import static io.whorl.core.handoff.HintFixtures.versions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.handoff.FallbackWrite.FallbackWriteRejected;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.meter.Counter;
import io.whorl.core.spi.QuarantinedException;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.DotSet;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * An unreadable hint may be the only copy of a write. Tests that it is never treated as absent, and does not affect
 * other keys.
 */
class UnreadableHintTest {
    private final HintFixtures node = new HintFixtures();

    private void storeThreeAndCorruptTheSecond() {
        node.storeHint(A, "a", 1, "one");
        node.storeHint(A, "b", 2, "two");
        node.storeHint(A, "c", 3, "three");
        ByteKey at = new ByteKey(HintKeys.hint(A, REPLICA, bytes("b")));
        node.storage.entries(Space.HINTS).get(at)[9] ^= 4;
    }

    @Test
    void rejects_its_key_but_serves_and_delivers_the_others() {
        storeThreeAndCorruptTheSecond();

        assertThatThrownBy(() -> node.hintedValues("b")).isInstanceOf(QuarantinedException.class);
        assertThat(node.hints.storeHint(A, REPLICA, bytes("b"), record(dot(4), "four"), DotSet.empty()))
                .contains(RejectionReason.IN_DOUBT);
        assertThat(node.hints.storeHint(B, REPLICA, bytes("b"), record(dot(4), "four"), DotSet.empty()))
                .as("reads of the key would be rejected")
                .contains(RejectionReason.IN_DOUBT);
        assertThat(node.write("b", "five", null, BUCKET))
                .isInstanceOfSatisfying(
                        FallbackWriteRejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(RejectionReason.IN_DOUBT));
        assertThat(node.hintedValues("a")).containsExactly("one");
        assertThat(keys(node.hintsFor(A).stream())).containsExactly("a", "c");
        assertThat(node.meters.get(Counter.HINTS_UNREADABLE)).isEqualTo(1);
        assertThat(node.budget.targets()).containsExactly(new HintBudget.TargetHints(A, 2, node.budget.bytes(), 1));
    }

    @Test
    void is_detected_at_restart_stays_on_disk_and_lets_the_handoff_finish() {
        storeThreeAndCorruptTheSecond();
        node.restart(RUN + 1);
        assertThat(node.meters.get(Counter.HINTS_UNREADABLE)).isEqualTo(1);
        node.hints.stored().remove(A, REPLICA, versions(node.hintsFor(A)));

        assertThat(node.hints.stored().counts().has(A)).isFalse();
        assertThat(node.budget.takeDeliveredCount(A)).isEqualTo(2);
        assertThat(node.storage.entries(Space.HINTS)).hasSize(1);
        assertThatThrownBy(() -> node.hintedValues("b")).isInstanceOf(QuarantinedException.class);
    }

    @Test
    void the_fallback_rejects_everything_if_hints_cannot_be_listed() {
        storeThreeAndCorruptTheSecond();
        node.storage.failure = new StorageException(StorageErrorType.CORRUPTION, "a block is damaged");
        node.restart(RUN + 1);
        node.storage.failure = null;

        assertThatThrownBy(() -> node.hintedValues("a")).isInstanceOf(QuarantinedException.class);
        assertThat(node.hints.storeHint(A, REPLICA, bytes("x"), record(dot(4), "four"), DotSet.empty()))
                .contains(RejectionReason.IN_DOUBT);
    }

    @Test
    void the_fallback_serves_again_when_the_engine_has_removed_the_damage() {
        storeThreeAndCorruptTheSecond();
        node.storage.failure = new StorageException(StorageErrorType.CORRUPTION, "a block is damaged");
        assertThat(node.hintsFor(A)).isEmpty();
        assertThat(node.hints.stored().reread()).isFalse();
        node.storage.failure = null;
        node.storage.entries(Space.HINTS).remove(new ByteKey(HintKeys.hint(A, REPLICA, bytes("b"))));

        assertThat(node.hints.stored().reread()).isTrue();

        assertThat(node.hintedValues("a")).containsExactly("one");
        node.hints.stored().remove(A, REPLICA, versions(node.hintsFor(A)));
        assertNothingIsCounted();
    }

    @Test
    void hints_that_the_engine_has_removed_unnoticed_are_not_counted_forever() {
        storeThreeAndCorruptTheSecond();
        node.restart(RUN + 1);
        node.storage.entries(Space.HINTS).clear();
        assertThat(node.hintsFor(A)).isEmpty();

        node.hints.stored().reread();

        assertNothingIsCounted();
    }

    private void assertNothingIsCounted() {
        assertThat(node.budget.targets()).isEmpty();
        assertThat(node.budget.bytes()).isZero();
        assertThat(node.hints.stored().counts().has(A)).isFalse();
        assertThat(node.hints.stored().unreadable().isAny()).isFalse();
    }

    @Test
    void a_value_that_the_engine_cannot_read_is_not_treated_as_absent() {
        node.storeHint(A, "a", 1, "one");
        node.storage.failure = new StorageException(StorageErrorType.CORRUPTION, "a block is damaged");
        assertThatThrownBy(() -> node.hintedValues("a")).isInstanceOf(QuarantinedException.class);
        assertThat(node.hintsFor(A)).isEmpty();
        node.storage.failure = new StorageException(StorageErrorType.IO, "the disk is gone");
        assertThatThrownBy(() -> node.restart(RUN + 1))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("the disk is gone");
    }

    @Test
    void a_hint_that_becomes_readable_again_is_counted_correctly() {
        storeThreeAndCorruptTheSecond();
        assertThat(keys(node.hintsFor(A).stream())).containsExactly("a", "c");
        assertThat(node.hints.stored().reread()).isFalse();
        node.storage.entries(Space.HINTS).get(new ByteKey(HintKeys.hint(A, REPLICA, bytes("b"))))[9] ^= 4;

        node.hints.stored().remove(A, REPLICA, versions(node.hintsFor(A)));

        assertThat(node.budget.targets()).containsExactly(new HintBudget.TargetHints(A, 0, node.budget.bytes(), 1));
        assertThat(node.hints.stored().reread()).isTrue();
        assertThat(node.budget.targets()).containsExactly(new HintBudget.TargetHints(A, 1, node.budget.bytes(), 0));
        assertThat(node.hintedValues("b")).containsExactly("two");
    }

    @Test
    void a_key_is_rejected_until_its_hints_for_all_targets_are_readable() {
        node.write("k", "v", null, HintFixtures.BUCKET);
        node.storage.entries(Space.HINTS).values().forEach(hint -> hint[9] ^= 4);
        node.restart(HintFixtures.RUN + 1);

        node.storage.entries(Space.HINTS).firstEntry().getValue()[9] ^= 4;
        assertThat(node.hints.stored().reread()).isTrue();

        assertThatThrownBy(() -> node.hintedValues("k")).hasMessageContaining("cannot be read");
    }

    @Test
    void an_unreadable_hint_keeps_every_actor_from_being_retired() {
        storeThreeAndCorruptTheSecond();
        node.restart(HintFixtures.RUN + 1);

        assertThat(node.hints.mayContainDotsOf(incarnation -> incarnation == 123))
                .isTrue();
    }

    @Test
    void the_version_of_a_hint_that_was_unreadable_at_the_start_is_not_reused() {
        node.storeHint(A, "k", 1, "one");
        byte[] hint = node.storage.entries(Space.HINTS).firstEntry().getValue();
        hint[9] ^= 4;
        node.restart(HintFixtures.RUN + 1);
        hint[9] ^= 4;
        node.hints.stored().reread();
        Map<Long, byte[]> sent = versions(node.hintsFor(A));

        node.storeHint(A, "k", 2, "two");
        node.hints.stored().remove(A, REPLICA, sent);

        assertThat(node.hintedValues("k")).contains("two");
    }
}
