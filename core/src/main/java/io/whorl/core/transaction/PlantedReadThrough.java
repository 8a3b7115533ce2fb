package io.whorl.core.transaction;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.message.Callback;
import io.whorl.core.register.RegisterResult;
import io.whorl.core.transaction.TransactionContext.ReadMode;
import io.whorl.core.transaction.TransactionRecord.TransactionStatus;

/** The faulty read of {@link PlantedBug#READ_THROUGH_PENDING}. Never used outside tests. */
final class PlantedReadThrough {
    private PlantedReadThrough() {}

    /** Returns the old value of the intent if its transaction is pending. */
    static void read(
            TransactionContext context,
            Intent intent,
            ObservedVersion found,
            long deadline,
            Callback<RegisterResult> callback,
            Runnable otherwise) {
        context.read(intent.transaction(), ReadMode.INSPECT, deadline, reply -> {
            byte[] record = reply.failure() == null ? reply.result().value() : null;
            if (record != null && TransactionRecord.decode(record).status() == TransactionStatus.PENDING) {
                callback.onSuccess(new RegisterResult(
                        false, found.version(), intent.before().value()));
            } else {
                otherwise.run();
            }
        });
    }
}
