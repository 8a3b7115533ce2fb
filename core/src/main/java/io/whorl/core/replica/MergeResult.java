package io.whorl.core.replica;

/**
 * The result of merging a record received from another node.
 *
 * @param changed whether the merge changed the stored data
 * @param concurrent the key's record at the time when the replica first learned of the announced write, if that record is
 *     known and has concurrent siblings; or the record that the coordinator requested with a
 *     {@link io.whorl.core.message.value.AcknowledgementContent}; otherwise null
 */
public record MergeResult(boolean changed, RecordExcerpt concurrent) {
    static final MergeResult UNCHANGED = new MergeResult(false, null);
    static final MergeResult MERGED = new MergeResult(true, null);
}
