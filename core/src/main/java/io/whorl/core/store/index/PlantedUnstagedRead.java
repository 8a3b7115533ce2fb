package io.whorl.core.store.index;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.store.records.StoredRecords;
import io.whorl.core.version.Record;
import java.util.List;

/** The planted bug {@link PlantedBug#STAGED_TERMS_MISSED}: a record is read without the changes that are staged. */
final class PlantedUnstagedRead {
    private PlantedUnstagedRead() {}

    static Record read(StoredRecords records, byte[] key) {
        return records.of(List.of(key), Integer.MAX_VALUE).entries().stream()
                .map(entry -> entry.record())
                .findFirst()
                .orElse(Record.empty());
    }
}
