/**
 * The names and formats within a database, and their compatibility with each version of RocksDB. This package is not API.
 *
 * <p>Entry classes: {@link io.whorl.storage.files.TableCompatibility} and {@link io.whorl.storage.files.WalCompatibility}. Of the
 * other packages of this module, this one imports only {@code directory}.
 *
 * <p>Invariant: a database that the loaded RocksDB would misread is rejected before it is changed.
 */
package io.whorl.storage.files;
