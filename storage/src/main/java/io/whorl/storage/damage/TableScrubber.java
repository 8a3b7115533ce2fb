package io.whorl.storage.damage;

import io.whorl.storage.directory.TimeMarker;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

/**
 * Verifies every table file once in six days, so that damage in data that is never read is found while the other
 * replicas still have that data.
 *
 * <p>The six days are divided into turns, and a file's number determines its turn. A marker records the last turn, so a
 * node that was down makes up for those that it has missed.
 */
public final class TableScrubber {
    static final int TURNS = 864;
    static final Duration TURN = Duration.ofMinutes(10);
    private static final long BYTES_PER_CALL = 32 << 20;

    private final RepairableDatabase rocks;
    private final TimeMarker marker;
    private long lastTurn;

    public TableScrubber(RepairableDatabase rocks) {
        this.rocks = rocks;
        this.marker = new TimeMarker(rocks.database().resolve("SCRUBBED"));
        Duration age = marker.age();
        this.lastTurn = turnAt(Instant.now().minus(age));
    }

    /** Returns true if a whole round is due, after the node was down for days. */
    boolean isOverdue(Instant now) {
        return turnAt(now) - lastTurn >= TURNS;
    }

    /** Verifies the files of the turns that are due, but begins no further turn after {@value #BYTES_PER_CALL} bytes. */
    public void scrub(Instant now, Consumer<RocksDBException> onError) {
        long current = turnAt(now);
        lastTurn = Math.max(current - TURNS, Math.min(current, lastTurn));
        if (lastTurn == current) {
            return;
        }
        Map<Long, List<LiveFileMetaData>> turns = rocks.db().getLiveFilesMetaData().stream()
                .collect(Collectors.groupingBy(table -> numberOf(rocks.pathOf(table)) % TURNS));
        long bytes = 0;
        while (lastTurn < current && bytes < BYTES_PER_CALL) {
            lastTurn++;
            for (LiveFileMetaData table : turns.getOrDefault(lastTurn % TURNS, List.of())) {
                verify(table, onError);
                bytes += table.size();
            }
        }
        marker.write(Instant.EPOCH.plus(TURN.multipliedBy(lastTurn)));
    }

    private void verify(LiveFileMetaData table, Consumer<RocksDBException> onError) {
        try {
            TableDamage.find(rocks, table).ifPresent(onError);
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
