package io.whorl.core.feature.register;

import io.whorl.core.message.consensus.RegisterRecord;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.store.StoredRegisters;
import java.util.List;

/**
 * Visits the records of this node's own replicas in the background. One replica is not authoritative, so a visitor only
 * learns which registers are worth reading. The scan reads one small page per task, and skips the rest of a replica that
 * has unreadable data.
 */
public final class LocalRegisterScan {
    private static final int MAX_PAGE_RECORDS = 128;
    private static final int MAX_PAGE_BYTES = 1 << 20;

    private final RegisterContext context;
    private final List<ReplicaId> replicas;
    private final StoredRegisterVisitor visitor;
    private final Runnable onDone;
    private int replicaIndex;
    private byte[] after = new byte[0];
    private int pageRecords;
    private long pageBytes;
    private int pendingVisits;

    /** Receives the records of a scan, including tombstones. */
    public interface StoredRegisterVisitor {
        /** @param done must be run once, now or later. The next page is read when all visits of this one are done */
        void visit(ReplicaId id, byte[] key, RegisterRecord record, Runnable done);
    }

    private LocalRegisterScan(
            RegisterContext context, List<ReplicaId> replicas, StoredRegisterVisitor visitor, Runnable onDone) {
        this.context = context;
        this.replicas = replicas;
        this.visitor = visitor;
        this.onDone = onDone;
    }

    /** Starts to visit the given replicas, one after another. */
    public static void begin(
            RegisterContext context, List<ReplicaId> replicas, StoredRegisterVisitor visitor, Runnable onDone) {
        new LocalRegisterScan(context, replicas, visitor, onDone).readPage();
    }

    private void readPage() {
        if (replicaIndex == replicas.size()) {
            onDone.run();
            return;
        }
        ReplicaId id = replicas.get(replicaIndex);
        pageRecords = 0;
        pageBytes = 0;
        pendingVisits = 1;
        StorageFailure.runUnlessQuarantined(() -> new StoredRegisters(context.storage(), id)
                .forEachAfter(after, (key, record) -> visit(id, key, record)));
        if (!isPageFull()) {
            replicaIndex++;
            after = new byte[0];
        }
        onVisited();
    }

    private boolean visit(ReplicaId id, byte[] key, RegisterRecord record) {
        after = key;
        pageRecords++;
        pageBytes += record.isRemoved() ? 0 : record.value().length;
        pendingVisits++;
        visitor.visit(id, key, record, this::onVisited);
        return !isPageFull();
    }

    private boolean isPageFull() {
        return pageRecords == MAX_PAGE_RECORDS || pageBytes >= MAX_PAGE_BYTES;
    }

    private void onVisited() {
        if (--pendingVisits == 0) {
            context.schedule(0, this::readPage);
        }
    }
}
