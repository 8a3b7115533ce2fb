package io.whorl.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.api.Codec;
import io.whorl.api.Registers;
import io.whorl.internal.register.RegistersHandle;
import io.whorl.internal.transaction.TransactionGate;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests on virtual time that the renewals of the gate leave a backup time for its work. */
@Tag("slow")
@Tag("background")
class GateRenewalTest {
    private World world;
    private SimulatedCluster cluster;

    private void run(World.Task script) {
        VirtualTime.run(started -> {
            world = started;
            cluster = world.startCluster();
            writePair(cluster.node(0));
            cluster.settle();
            script.run();
        });
    }

    private static Registers<Integer, Long> accounts(BucketOperations whorl) {
        return whorl.registers("accounts", Codec.int32(), Codec.int64());
    }

    private static void writePair(BucketOperations whorl) {
        Registers<Integer, Long> accounts = accounts(whorl);
        whorl.transact(Duration.ofMinutes(1), tx -> {
            tx.put(accounts, 0, 1L);
            tx.put(accounts, 1, 1L);
            return null;
        });
    }

    private TransactionGate closeGate() {
        TransactionGate gate = TransactionGate.find((RegistersHandle<?, ?>) accounts(cluster.node(0)))
                .orElseThrow();
        assertThat(gate.tryClose()).isTrue();
        return gate;
    }

    @Test
    void a_slow_renewal_of_the_gate_does_not_make_the_next_one_due() {
        run(() -> {
            TransactionGate gate = closeGate();
            cluster.network()
                    .slow(
                            cluster.hosts(),
                            cluster.hosts(),
                            Duration.ofMillis(300).toNanos());
            world.sleep(Duration.ofSeconds(2));
            assertThat(gate.keepClosed()).isTrue();
            long renewedAt = world.now();

            assertThat(gate.keepClosed()).isTrue();

            assertThat(world.now()).isEqualTo(renewedAt);
            assertThat(gate.open()).isTrue();
        });
    }
}
