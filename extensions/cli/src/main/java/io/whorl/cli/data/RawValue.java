package io.whorl.cli.data;

import java.util.List;

/** What a key holds, by the kind of its bucket. */
sealed interface RawValue {

    /** The values of an ordinary key, latest first. There is at least one. */
    record SiblingValues(List<byte[]> values) implements RawValue {}

    /** The value of a counter. */
    record CounterTotal(long total) implements RawValue {}

    /** The value of a register. */
    record RegisterContent(byte[] value, long version) implements RawValue {}
}
