package io.whorl.core.feature.transaction;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.feature.transaction.TransactionContext.ReadMode;
import io.whorl.core.feature.transaction.TransactionRecord.TransactionStatus;
import io.whorl.core.message.value.Callback;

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
