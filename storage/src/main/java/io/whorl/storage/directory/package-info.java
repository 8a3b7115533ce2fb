/**
 * A node's data directory: its layout, its lock, its marker files, its free space, the watcher that detects external changes, and the
 * translation of disk errors. This package is not API: its types are public only for use by {@code io.whorl.storage},
 * and may change in any release.
 *
 * <p>Entry class: {@link io.whorl.storage.directory.DataDirectory}. Imports {@code io.whorl.core.spi}, RocksDB, slf4j
 * and the JDK.
 *
 * <p>Invariants: only one node uses a directory at a time, a directory with foreign files is never modified, and an
 * interrupt of the calling thread never causes an I/O error.
 */
package io.whorl.storage.directory;
