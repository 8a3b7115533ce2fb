package io.whorl.storage.damage;

/**
 * How much damage a database tolerates when it is opened, in the order of the attempts. A read that needs a damaged block fails
 * in every mode.
 */
public enum OpenMode {
    /** RocksDB reads the indexes and filters of some table files in advance, and fails if one is damaged. */
    NORMAL,

    /** Without filters and without a block cache, RocksDB reads only the footers and the roots of the indexes in advance. */
    LAZY,

    /**
     * Like {@link #LAZY}, but without RocksDB's paranoid checks, so that a table file need not open at all. RocksDB then ignores
     * errors of the write-ahead log too. The {@link RecoveryRehearsal} therefore checks the log, and the engine accepts only the
     * metadata that a node writes until its repair.
     */
    LENIENT
}
