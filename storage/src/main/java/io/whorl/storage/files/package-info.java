/**
 * The checks of a database's tables, logs and manifest, and the scan of damaged tables. Only RocksDB writes these files.
 * This package is not API.
 *
 * <p>Entry class: {@link io.whorl.storage.files.TableFile}. Of the other
 * packages of this module, it imports only {@code directory}.
 *
 * <p>Invariant: what is read from a file without its database may be old or deleted, and is never served.
 */
package io.whorl.storage.files;
