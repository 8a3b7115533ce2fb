package io.whorl.core.register;

import io.whorl.core.message.RegisterMessage.RegisterReplicaAction;
import io.whorl.core.message.consensus.RegisterRecord;
import io.whorl.core.version.ByteKey;
import java.util.function.Consumer;

/**
 * Repairs a register on the replicas that lack it. The writer reads the register from a majority, and stores the newest
 * record again in its own term.
 */
final class RegisterRepair implements WriterTask {
    private static final int MAX_RETRIES = 3;

    private final TermWriter writer;
    private final ByteKey key;
    private final Consumer<RegisterRecord> onDone;

    /** @param onDone receives the stored record, or null if the register has none */
    RegisterRepair(TermWriter writer, ByteKey key, Consumer<RegisterRecord> onDone) {
        this.writer = writer;
        this.key = key;
        this.onDone = onDone;
    }

    @Override
    public ByteKey key() {
        return key;
    }

    @Override
    public void begin() {
        writer.poll(RegisterReplicaAction.READ, key.bytes(), null, poll -> {
            if (!poll.isMajority()) {
                return false;
            }
            store(poll.newest());
            return true;
        });
    }

    /**
     * Stores the record. The register's next task may start once a majority has the record, but the repair is done only
     * when the incoming replicas have it too.
     */
    private void store(RegisterRecord newest) {
        RegisterRecord rewritten = newest == null ? null : newest.withTerm(writer.term());
        boolean[] released = new boolean[1];
        writer.poll(RegisterReplicaAction.STORE, key.bytes(), rewritten, poll -> {
            if (poll.isMajority() && !released[0]) {
                released[0] = true;
                writer.cache(key, rewritten);
                writer.onTaskDone(this);
            }
            boolean enough =
                    released[0] && poll.incomingResponded() && (poll.allResponded() || poll.retries() >= MAX_RETRIES);
            if (enough) {
                onDone.accept(rewritten);
            }
            return enough;
        });
    }

    @Override
    public void abandon() {
        // Nothing to do: a node that needs the repair asks the next writer.
    }
}
