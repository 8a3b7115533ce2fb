package io.whorl.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.BucketOperations;
import io.whorl.api.Codec;
import io.whorl.api.Registers;
import io.whorl.api.WhorlException;
import io.whorl.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the example of testing.md: the simulator finds a retry that charges twice, and accepts the corrected one. */
@Tag("slow")
@Tag("background")
class BillingSimulationTest {
    private static final int MAX_SEEDS = 20;

    private interface Billing {
        void charge(String order, long cents);
    }

    private boolean corrected;

    private static Registers<String, Long> charges(BucketOperations whorl) {
        return whorl.registers("charges", Codec.utf8(), Codec.int64());
    }

    private static List<Long> totals(BucketOperations whorl) {
        return charges(whorl).scan().stream()
                .map(entry -> entry.getValue().value())
                .toList();
    }

    private Billing billing(BucketOperations whorl) {
        return corrected ? new CorrectedBilling(charges(whorl)) : new NaiveBilling(charges(whorl));
    }

    private record NaiveBilling(Registers<String, Long> charges) implements Billing {
        @Override
        public void charge(String order, long cents) {
            try {
                charges.update(order, total -> total.orElse(0L) + cents);
            } catch (WhorlException e) {
                charges.update(order, total -> total.orElse(0L) + cents); // try once more
            }
        }
    }

    private record CorrectedBilling(Registers<String, Long> charges) implements Billing {
        @Override
        public void charge(String order, long cents) {
            Registers<String, Long> once = charges.with(charges.operation(order));
            try {
                once.update(order, total -> total.orElse(0L) + cents);
            } catch (WhorlException e) {
                once.update(order, total -> total.orElse(0L) + cents);
            }
        }
    }

    private void simulate(long seed) {
        Simulation.seed(seed)
                .callers(3, (whorl, random) -> billing(whorl).charge("order-" + random.nextLong(), 100))
                .finallyCheck(whorl -> assertThat(totals(whorl)).allMatch(cents -> cents == 100))
                .run(Duration.ofMinutes(1))
                .check();
    }

    @Test
    void a_seed_finds_the_order_that_is_charged_twice() {
        assertThatThrownBy(() -> LongStream.rangeClosed(1, MAX_SEEDS).forEach(this::simulate))
                .hasMessageContainingAll("CALLER_FAILED", "200L", "replay: run the same code with Simulation.seed(");
    }

    @Test
    void a_retry_with_the_same_operation_charges_once() {
        corrected = true;
        LongStream.rangeClosed(1, 3).forEach(this::simulate);
    }
}
