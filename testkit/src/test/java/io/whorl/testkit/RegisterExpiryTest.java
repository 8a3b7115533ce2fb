package io.whorl.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.api.Change;
import io.whorl.api.Codec;
import io.whorl.api.Registers;
import io.whorl.support.Waits;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests on virtual time the registers that expire. */
class RegisterExpiryTest {
    private static final Duration HOLD = Duration.ofSeconds(2);

    private static Registers<String, String> seats(BucketOperations whorl) {
        return whorl.registers("seats", Codec.utf8(), Codec.utf8());
    }

    @Test
    void every_operation_finds_a_register_empty_once_the_time_to_live_of_its_last_change_has_passed() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.startCluster();
            BucketOperations client = world.home().connect(cluster);
            Registers<String, String> seats = seats(client);
            Registers<String, String> held = seats.expireAfter(HOLD);
            List.of("read", "listed", "taken", "replaced", "renewed", "sold")
                    .forEach(key -> held.putIfAbsent(key, "held"));
            client.transact(tx -> {
                tx.put(held, "held together", "held");
                tx.put(seats, "sold together", "sold");
                return null;
            });
            long version = seats.get("replaced").orElseThrow().version();
            world.sleep(HOLD.dividedBy(2));
            held.update("renewed", old -> old.orElseThrow() + " again");
            assertThat(held.compute("read", same -> same).applied()).isFalse();
            seats.update("sold", old -> "sold");
            assertThat(seats.scan().count()).isEqualTo(8);

            world.sleep(HOLD.dividedBy(2));

            assertThat(seats(cluster.node(1)).get("read")).isEmpty();
            assertThat(seats.putIfAbsent("taken", "new").applied()).isTrue();
            assertThat(seats.replace("replaced", version, "late")).isEqualTo(new Change<>(false, Optional.empty()));
            assertThat(seats.scan().keys()).containsExactlyInAnyOrder("taken", "renewed", "sold", "sold together");
        });
    }

    @Test
    void a_time_to_live_is_at_least_a_millisecond() {
        try (Whorl node =
                Whorl.builder().requestTimeout(Waits.LIMIT).partitions(1).start()) {
            assertThatThrownBy(() -> seats(node).expireAfter(Duration.ZERO))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("from 1 millisecond to 100 years");
        }
    }
}
