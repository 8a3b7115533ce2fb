/**
 * Finds damage in a database's files, repairs it with a copy of what can be read, and keeps the databases that were set aside.
 * This package is not API. The host's package {@code damage} replaces a database that is beyond repair.
 *
 * <p>Entry classes: {@link io.whorl.storage.damage.RecoveryRehearsal} checks a database before it is opened, and
 * {@link io.whorl.storage.damage.DamagedTables} acts while it is open. Of the other packages of this module, this one imports
 * only {@code files} and {@code directory}.
 *
 * <p>Invariants: a replica loses entries only with the consent that the {@link io.whorl.storage.damage.DamageLedger} records, and
 * only RocksDB writes its files. What is read from a file without its database may be old or deleted, and is never served.
 */
package io.whorl.storage.damage;
