package io.whorl.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.ReplicaId;
import java.util.List;
import org.junit.jupiter.api.Test;

class DamageLedgerTest {
    private static final ReplicaId FIRST = new ReplicaId(1, 0);
    private static final ReplicaId SECOND = new ReplicaId(1, 1);

    private final DamageLedger ledger = new DamageLedger(new LossFence(), () -> {});

    @Test
    void an_accepted_loss_covers_neither_another_replica_nor_later_damage() {
        ledger.setAccepted(FIRST, true);
        assertThat(ledger.coversAll(List.of(FIRST))).isTrue();
        assertThat(ledger.coversAll(List.of(FIRST, SECOND))).isFalse();
        assertThat(ledger.awaitsReplacement()).isFalse();

        ledger.setAccepted(FIRST, false);
        assertThat(ledger.coversAll(List.of(FIRST))).isFalse();
        assertThat(ledger.awaitsReplacement()).isTrue();
    }

    @Test
    void no_salvage_begins_while_a_file_is_examined() {
        assertThat(ledger.delaysSalvage(FIRST)).isFalse();

        ledger.pending.add("000004.sst");

        assertThat(ledger.delaysSalvage(FIRST)).isTrue();
    }

    @Test
    void no_replica_is_salvaged_while_a_postponed_repair_may_affect_it() {
        ledger.postponed.put("000004.sst", List.of(FIRST));
        assertThat(ledger.isWanted()).isTrue();
        assertThat(ledger.replicasWithLostEntries()).containsExactly(FIRST);
        assertThat(ledger.delaysSalvage(FIRST)).isTrue();
        assertThat(ledger.delaysSalvage(SECOND)).isFalse();

        ledger.unreadable.add("000004.sst");
        assertThat(ledger.delaysSalvage(SECOND)).isTrue();
    }

    @Test
    void a_salvage_skips_a_file_that_is_beyond_repair_only_while_a_peer_can_restore_the_replica() {
        assertThat(ledger.isWanted()).isFalse();
        ledger.beyondRepair.add("000004.sst");
        assertThat(ledger.isWanted()).isTrue();
        assertThat(ledger.delaysSalvage(FIRST)).isTrue();

        ledger.setRestorable(FIRST::equals);
        assertThat(ledger.delaysSalvage(FIRST)).isFalse();

        ledger.setRestorable(SECOND::equals);
        assertThat(ledger.delaysSalvage(FIRST)).isTrue();
    }

    @Test
    void the_consent_is_wanted_as_soon_as_a_file_is_examined() {
        ledger.pending.add("000004.sst");

        assertThat(ledger.isWanted()).isTrue();
    }
}
