package io.whorl.storage;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

/**
 * Verifies every table file once in six days, so that damage in data that is never read is found while the other
 * replicas still have that data.
 *
 * <p>The six days are divided into turns, and a file's number determines its turn. A marker records the last turn, so a
 * node that was down makes up for those that it has missed.
 */
final class TableScrubber {
    static final int TURNS = 864;
    static final Duration TURN = Duration.ofMinutes(10);

    private final RocksHandles rocks;
    private final TimeMarker marker;
    private long lastTurn;

    TableScrubber(RocksHandles rocks) {
        this.rocks = rocks;
        this.marker = new TimeMarker(rocks.database().resolve("SCRUBBED"));
        Duration age = marker.age();
        this.lastTurn = turnAt(Instant.now().minus(age));
    }

    /** Verifies the files of the next turn that has any, if it is due. */
    void scrub(Instant now, Consumer<RocksDBException> onError) {
        long current = turnAt(now);
        lastTurn = Math.max(current - TURNS, Math.min(current, lastTurn));
        boolean verified = false;
        while (lastTurn < current && !verified) {
            lastTurn++;
            for (LiveFileMetaData table : rocks.db().getLiveFilesMetaData()) {
                Path file = rocks.pathOf(table);
                if (numberOf(file) % TURNS == lastTurn % TURNS) {
                    verify(table, onError);
                    verified = true;
                }
            }
            marker.write(Instant.EPOCH.plus(TURN.multipliedBy(lastTurn)));
        }
    }

    private void verify(LiveFileMetaData table, Consumer<RocksDBException> onError) {
        try {
            TableDamage.find(rocks, table).map(TableDamage::error).ifPresent(onError);
        } catch (RocksDBException e) {
            onError.accept(e);
        }
    }

    private static long numberOf(Path file) {
        return Long.parseLong(file.getFileName().toString().replace(".sst", ""));
    }

    private static long turnAt(Instant time) {
        return time.getEpochSecond() / TURN.toSeconds();
    }
}
