package io.whorl.docs;

import io.whorl.BucketOperations;
import io.whorl.api.Change;
import io.whorl.api.Codec;
import io.whorl.api.Registers;
import java.time.Duration;

/**
 * Sells seats for credit from a wallet. A customer first holds a seat for ten minutes, and then buys it. Every method may
 * simply be called again after any failure.
 */
final class SeatShop {
    static final long PRICE = 30;
    static final String SOLD = "sold to ";

    private static final String HELD = "held by ";
    private static final Duration HOLD_TIME = Duration.ofMinutes(10);
    private static final Duration RETRY_TIME = Duration.ofDays(1);

    private final BucketOperations whorl;
    private final Registers<String, String> seats;
    private final Registers<String, Long> wallets;
    private final Registers<String, Long> payments;

    SeatShop(BucketOperations whorl) {
        this.whorl = whorl;
        this.seats = whorl.registers("seats", Codec.utf8(), Codec.utf8());
        this.wallets = whorl.registers("wallets", Codec.utf8(), Codec.int64());
        this.payments = whorl.registers("payments", Codec.utf8(), Codec.int64());
    }

    /** Adds the amount of a payment to the customer's wallet, once. */
    void topUp(String customer, String paymentId, long amount) {
        whorl.transact(tx -> {
            if (tx.get(payments, paymentId).isEmpty()) {
                tx.put(payments.expireAfter(RETRY_TIME), paymentId, amount);
                tx.put(wallets, customer, tx.get(wallets, customer).orElse(0L) + amount);
            }
            return null;
        });
    }

    /** Returns true if the customer holds the seat. */
    boolean hold(String customer, String seat) {
        Change<String> change = seats.expireAfter(HOLD_TIME).putIfAbsent(seat, HELD + customer);
        return change.current().orElseThrow().value().equals(HELD + customer);
    }

    /** Returns true if the customer owns the seat; false if the hold has ended or the credit does not suffice. */
    boolean buy(String customer, String seat) {
        return whorl.transact(tx -> {
            String state = tx.get(seats, seat).orElse("free");
            long credit = tx.get(wallets, customer).orElse(0L);
            if (!state.equals(HELD + customer) || credit < PRICE) {
                return state.equals(SOLD + customer);
            }
            tx.put(wallets, customer, credit - PRICE);
            tx.put(seats, seat, SOLD + customer); // without an expiry
            return true;
        });
    }
}
