package io.whorl.core.transaction;

/**
 * The result of an attempt to commit a transaction.
 *
 * @param committed false if the attempt has met a conflict. It has changed no value then, and the body may run again
 */
public record CommitResult(boolean committed) {}
