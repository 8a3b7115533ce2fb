package io.whorl.core.message.value;

import io.whorl.core.version.DotSet;
import java.util.List;
import java.util.function.UnaryOperator;

/** One write of a batch. The write is unconditional, and replaces all existing values of the key. */
public record KeyedMutation(byte[] key, Mutation write) {

    /** Returns the total size of the keys and values of the writes, in bytes. */
    public static long bytes(List<KeyedMutation> writes) {
        long bytes = 0;
        for (KeyedMutation keyed : writes) {
            bytes += keyed.key.length + (keyed.write.isDelete() ? 0 : keyed.write.value().length);
        }
        return bytes;
    }

    public KeyedMutation mapDots(UnaryOperator<DotSet> mapper) {
        return new KeyedMutation(key, write.withDots(mapper));
    }
}
