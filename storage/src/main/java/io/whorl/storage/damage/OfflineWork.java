package io.whorl.storage.damage;

import java.io.IOException;
import org.rocksdb.RocksDBException;

/** Work that needs the database for itself. */
public interface OfflineWork {
    void run() throws IOException, RocksDBException;
}
