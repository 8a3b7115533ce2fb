package io.whorl.core.replica;

/**
 * What came of a record that arrived.
 *
 * @param changed whether anything is stored anew
 * @param beside the key's record as of the first news of the announced write, if that is known and has other siblings; or the record
 *     that the coordinator has asked for by a {@link io.whorl.core.message.Report}; else null
 */
public record Reception(boolean changed, Excerpt beside) {
    static final Reception NOTHING_NEW = new Reception(false, null);
    static final Reception JOINED = new Reception(true, null);
}
