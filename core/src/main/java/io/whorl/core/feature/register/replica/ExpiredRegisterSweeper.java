package io.whorl.core.feature.register.replica;

import io.whorl.core.feature.register.GetPurpose;
import io.whorl.core.feature.register.LocalRegisterScan;
import io.whorl.core.feature.register.RegisterChange;
import io.whorl.core.feature.register.RegisterCommand;
import io.whorl.core.feature.register.RegisterContext;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.message.consensus.RegisterRecord;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.ring.ReplicaId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Removes the expired registers that no caller reads. The sweeper knows the earliest expiry in each of the lane's
 * replicas. Once that has passed, it scans the replica and reads each expired register, which makes the writer remove it.
 * It has no timer while no value expires.
 */
final class ExpiredRegisterSweeper {
    private static final long INTERVAL_NANOS = 30_000_000_000L;
    private static final long READ_TIMEOUT_NANOS = 10_000_000_000L;

    /** The pause after a pass grows with the records that it has visited, so that a large bucket is scanned rarely. */
    private static final long PAUSE_PER_RECORD_NANOS = 200_000L;

    /** A time that has always passed. */
    private static final long LONG_AGO_MILLIS = 1;

    private final RegisterContext context;
    private final Map<ReplicaId, Long> earliestExpiry = new TreeMap<>();

    /** True while a pass is scheduled or running. */
    private boolean active;

    private long visitedRecords;

    ExpiredRegisterSweeper(RegisterContext context) {
        this.context = context;
    }

    /** Records that a replica may have a value that expires at the given time. Does nothing if the time is 0. */
    void add(ReplicaId id, long expiresAt) {
        if (expiresAt != 0) {
            earliestExpiry.merge(id, expiresAt, Math::min);
            schedulePass();
        }
    }

    /** Has the next pass scan a replica whose values are unknown. */
    void addUnknown(ReplicaId id) {
        add(id, LONG_AGO_MILLIS);
    }

    private void schedulePass() {
        if (!active && !earliestExpiry.isEmpty()) {
            active = true;
            context.schedule(Math.max(INTERVAL_NANOS, visitedRecords * PAUSE_PER_RECORD_NANOS), this::runPass);
        }
    }

    private void runPass() {
        long now = context.clusterMillis();
        List<ReplicaId> due = earliestExpiry.keySet().stream()
                .filter(id -> earliestExpiry.get(id) <= now)
                .toList();
        due.forEach(earliestExpiry::remove);
        visitedRecords = 0;
        LocalRegisterScan.begin(context, due, this::visit, () -> {
            active = false;
            schedulePass();
        });
    }

    private void visit(ReplicaId id, byte[] key, RegisterRecord record, Runnable done) {
        visitedRecords++;
        if (!context.isExpired(record.attributes())) {
            add(id, record.attributes().expiresAt());
            done.run();
            return;
        }
        long deadline = context.now() + READ_TIMEOUT_NANOS;
        RegisterCommand get = RegisterCommand.get(id, key, GetPurpose.PLAIN, deadline);
        RegisterChange.begin(context, get, new Callback<>() {
            @Override
            public void onSuccess(RegisterResult result) {
                add(id, result.attributes().expiresAt());
                done.run();
            }

            @Override
            public void onFailure(Failure failure) {
                addUnknown(id);
                done.run();
            }
        });
    }
}
