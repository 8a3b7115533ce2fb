package io.whorl.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.api.Registers;
import io.whorl.testkit.TestCluster;
import io.whorl.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the snippets of the manual's page on transactions, and the one on expiring registers. */
class TransactionExamplesTest {

    private static boolean pay(BucketOperations whorl) {
        Registers<String, Long> wallets = whorl.registers("wallets", Codec.utf8(), Codec.int64());
        boolean paid = whorl.transact(tx -> {
            long credit = tx.get(wallets, "alice").orElse(0L);
            if (credit < 30) {
                return false;
            }
            tx.put(wallets, "alice", credit - 30);
            tx.put(wallets, "bob", tx.get(wallets, "bob").orElse(0L) + 30);
            return true;
        });
        return paid;
    }

    private static void topUp(BucketOperations whorl, Registers<String, Long> wallets, String requestId) {
        Registers<String, String> requests = whorl.registers("requests", Codec.utf8(), Codec.utf8());
        whorl.transact(tx -> {
            if (tx.get(requests, requestId).isEmpty()) {
                tx.put(wallets, "alice", tx.get(wallets, "alice").orElse(0L) + 100);
                tx.put(requests.expireAfter(Duration.ofDays(1)), requestId, "done");
            }
            return null;
        });
    }

    private static boolean hold(Registers<String, String> seats) {
        boolean held = seats.expireAfter(Duration.ofMinutes(10))
                .putIfAbsent("7F", "dave")
                .applied();
        return held;
    }

    @Test
    void the_snippets_do_what_the_manual_says() {
        try (TestCluster cluster = TestCluster.start(1)) {
            Whorl node = cluster.node(0);
            Registers<String, Long> wallets = node.registers("wallets", Codec.utf8(), Codec.int64());
            Registers<String, String> seats = node.registers("seats", Codec.utf8(), Codec.utf8());
            assertThat(pay(node)).isFalse();
            topUp(node, wallets, "r1");
            topUp(node, wallets, "r1");
            assertThat(pay(node)).isTrue();
            assertThat(wallets.asMap()).isEqualTo(Map.of("alice", 70L, "bob", 30L));

            assertThat(hold(seats)).isTrue();
            assertThat(hold(seats)).isFalse();
            cluster.advance(Duration.ofMinutes(11));
            assertThat(hold(seats)).isTrue();
        }
    }

    @Test
    @Tag("slow")
    @Tag("background")
    void the_seat_shop_accounts_for_all_credit_under_faults() {
        Simulation.seed(1)
                .callers(3, (whorl, random) -> {
                    SeatShop shop = new SeatShop(whorl);
                    String customer = "customer-" + random.nextInt(2);
                    String seat = "seat-" + random.nextInt(50);
                    shop.topUp(customer, "payment-" + random.nextInt(50), 20);
                    if (shop.hold(customer, seat)) {
                        shop.buy(customer, seat);
                    }
                })
                .finallyCheck(whorl -> {
                    long sold = whorl.registers("seats", Codec.utf8(), Codec.utf8()).asMap().values().stream()
                            .filter(state -> state.startsWith(SeatShop.SOLD))
                            .count();
                    assertThat(sold).isPositive();
                    assertThat(sum(whorl, "wallets") + sold * SeatShop.PRICE).isEqualTo(sum(whorl, "payments"));
                })
                .run(Duration.ofSeconds(10))
                .check();
    }

    private static long sum(BucketOperations whorl, String bucket) {
        return whorl.registers(bucket, Codec.utf8(), Codec.int64()).asMap().values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }
}
