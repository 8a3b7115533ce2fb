package io.whorl.core.feature.transaction;

import io.whorl.core.feature.register.LocalRegisterScan;
import io.whorl.core.feature.register.RegisterContext;
import io.whorl.core.feature.transaction.TransactionDecider.Decision;
import io.whorl.core.message.consensus.RegisterRecord;
import io.whorl.core.meter.Counter;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.TransactionBucket;
import io.whorl.core.version.MalformedBytesException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes the transactions that their coordinators have left behind. The sweeper looks through the lane's own replicas of
 * the transaction records, and takes over a record that it has been finding for a minute. Until then only the coordinator
 * removes a record, so the coordinator has that long to learn its outcome. The sweeper also opens the {@link SpareGates} that
 * a backup has left closed.
 */
public final class TransactionSweeper {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionSweeper.class);
    private static final long INTERVAL_NANOS = 30_000_000_000L;
    private static final long MIN_AGE_NANOS = 60_000_000_000L;

    private final TransactionContext context;
    private final RegisterContext registers;
    private final Supplier<List<ReplicaId>> replicas;

    /** For each record of the last pass, when a pass first found it. */
    private Map<RegisterAddress, Long> foundAt = new TreeMap<>();

    /** @param replicas supplies the lane's replicas of the bucket of transaction records */
    public TransactionSweeper(
            TransactionContext context, RegisterContext registers, Supplier<List<ReplicaId>> replicas) {
        this.context = context;
        this.registers = registers;
        this.replicas = replicas;
    }

    /** Schedules the passes. Called once. */
    public void start() {
        context.schedule(INTERVAL_NANOS, this::runPass);
    }

    private void runPass() {
        Map<RegisterAddress, Long> before = foundAt;
        foundAt = new TreeMap<>();
        LocalRegisterScan.StoredRegisterVisitor visitor = (id, key, record, done) -> {
            if (!record.isRemoved() && TransactionBucket.isSpareGate(key)) {
                SpareGates.of(context, id.bucket()).open(RegisterAddress.of(id.bucket(), key));
            }
            if (!isTransactionRecord(key, record)) {
                done.run();
                return;
            }
            RegisterAddress transaction = RegisterAddress.of(id.bucket(), key);
            long since = before.getOrDefault(transaction, context.now());
            foundAt.put(transaction, since);
            if (context.now() - since >= MIN_AGE_NANOS) {
                takeOver(context, transaction, () -> {});
            }
            done.run();
        };
        LocalRegisterScan.begin(registers, replicas.get(), visitor, this::start);
    }

    private static boolean isTransactionRecord(byte[] key, RegisterRecord record) {
        if (key.length != TransactionRecord.ID_BYTES || record.isRemoved()) {
            return false;
        }
        try {
            TransactionRecord.decode(record.value());
            return true;
        } catch (MalformedBytesException e) {
            return false; // written by an application before the bucket's name was reserved
        }
    }

    /**
     * Aborts a transaction if it is pending, and finishes it.
     *
     * @param done runs when that has succeeded or failed
     */
    public static void takeOver(TransactionContext context, RegisterAddress transaction, Runnable done) {
        long deadline = context.now() + TransactionFinisher.TIMEOUT_NANOS;
        Consumer<Decision> finish = decision -> {
            if (decision.record() == null) {
                // Only a minority of the replicas has the record. A tombstone replaces it there.
                context.swap(transaction, decision.state(), SwapContent.ABSENT, deadline, reply -> done.run());
            } else {
                context.count(Counter.TRANSACTIONS_RECOVERED);
                LOG.debug(
                        "Transaction {} was left behind, and is finished as {}",
                        HexFormat.of().formatHex(transaction.key().bytes()),
                        decision.record().status());
                new TransactionFinisher(context, transaction, decision).begin(List.of(), done);
            }
        };
        new TransactionDecider(context, transaction, 0, deadline, finish, failure -> done.run()).begin();
    }
}
