package io.whorl.core.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the encodings of dot sets and records round-trip, are canonical and compact, and withstand hostile input.
 */
class VersionCodecsTest {
    private static final int SEEDS = 1_500;
    private static final Actor A = new Actor(1, 0, ActorRole.REPLICA);

    @Test
    void skipping_the_values_of_a_record_equals_withholding_them() {
        for (int seed = 0; seed < 1_000; seed++) {
            Record record = new Generators(seed).record();
            ByteWriter out = new ByteWriter();
            RecordCodec.write(out, record);
            ByteReader in = new ByteReader(out.toByteArray());
            assertThat(RecordCodec.readWithheld(in)).as("seed %d", seed).isEqualTo(record.withheld());
            assertThat(in.remaining()).as("seed %d", seed).isZero();
        }
    }

    @Test
    void sets_round_trip_and_equal_sets_have_equal_bytes() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Generators generators = new Generators(seed);
            DotSet a = generators.chance(0.5) ? generators.wideDotSet() : generators.dotSet();
            DotSet b = generators.dotSet();
            assertThat(DotSetCodec.decode(DotSetCodec.encode(a)))
                    .as("seed %d", seed)
                    .isEqualTo(a);
            assertThat(DotSetCodec.encode(a.join(b))).as("seed %d", seed).isEqualTo(DotSetCodec.encode(b.join(a)));
            assertThat(Arrays.equals(DotSetCodec.encode(a), DotSetCodec.encode(b)))
                    .as("seed %d", seed)
                    .isEqualTo(a.equals(b));
        }
    }

    @Test
    void records_round_trip_and_equal_records_have_equal_bytes() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Generators generators = new Generators(seed);
            Record a = generators.recordWithOptionalValues();
            Record b = generators.recordWithOptionalValues();
            assertThat(RecordCodec.decode(RecordCodec.encode(a)))
                    .as("seed %d", seed)
                    .isEqualTo(a);
            assertThat(RecordCodec.encode(a.join(b))).as("seed %d", seed).isEqualTo(RecordCodec.encode(b.join(a)));
            assertThat(Arrays.equals(RecordCodec.encode(a), RecordCodec.encode(b)))
                    .as("seed %d", seed)
                    .isEqualTo(a.equals(b));
        }
    }

    @Test
    void predicts_encoded_sizes_and_decodes_array_ranges() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Generators generators = new Generators(seed);
            DotSet set = generators.chance(0.5) ? generators.wideDotSet() : generators.dotSet();
            DotSet marked = new DotSet(PackedRanges.of(A, 1, Long.MAX_VALUE), 1L << seed % 63, null);
            Record record = generators.recordWithOptionalValues();
            ByteWriter all = new ByteWriter(0).skip(3);
            DotSetCodec.write(all, set);
            DotSetCodec.write(all, marked);
            RecordCodec.encode(all, record);
            int setEnd = 3 + DotSetCodec.size(set);
            int markedEnd = setEnd + DotSetCodec.size(marked);
            assertThat(all.size()).as("seed %d", seed).isEqualTo(markedEnd + RecordCodec.size(record));
            byte[] bytes = all.skip(1).finish();
            assertThat(DotSetCodec.decode(bytes, 3, setEnd)).isEqualTo(set);
            assertThat(DotSetCodec.decode(bytes, setEnd, markedEnd)).isEqualTo(marked);
            assertThat(RecordCodec.decode(bytes, markedEnd, bytes.length - 1)).isEqualTo(record);
        }
    }

    @Test
    void a_prefix_of_a_record_yields_the_correct_head_or_is_rejected() {
        int decodedHeads = 0;
        for (int seed = 0; seed < 500; seed++) {
            Record record = new Generators(seed).recordWithOptionalValues();
            ByteWriter out = new ByteWriter();
            RecordCodec.write(out, record);
            byte[] bytes = out.toByteArray();
            for (int length = 0; length <= bytes.length; length++) {
                ByteReader in = new ByteReader(bytes, 0, length);
                Record head;
                try {
                    head = RecordCodec.readHead(in);
                } catch (MalformedBytesException e) {
                    assertThat(length).as("seed %d", seed).isLessThan(bytes.length);
                    continue;
                }
                if (record.siblings().size() > 1) {
                    assertThat(head).as("seed %d", seed).isNull();
                } else {
                    assertThat(head).as("seed %d, %d bytes", seed, length).isEqualTo(record.withheld());
                    decodedHeads++;
                }
            }
        }
        assertThat(decodedHeads).isGreaterThan(200);
    }

    @Test
    void a_writer_with_exact_capacity_returns_its_buffer_and_varint_sizes_are_exact() {
        for (int bits = 0; bits <= 64; bits++) {
            long value = bits == 0 ? 0 : -1L >>> (64 - bits);
            ByteWriter out = new ByteWriter(ByteWriter.varintSize(value)).varint(value);
            assertThat(out.size()).as("%d bits", bits).isEqualTo(ByteWriter.varintSize(value));
            assertThat(out.finish()).isSameAs(out.finish());
            assertThat(out.u8(1).size()).isEqualTo(ByteWriter.varintSize(value) + 1);
            assertThat(new ByteReader(out.finish()).varint()).isEqualTo(value);
        }
        assertThatThrownBy(() -> new ByteWriter().skip(-1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must not be negative");
    }

    @Test
    void the_encodings_match_the_golden_bytes() {
        DotSet set = DotSet.range(A, 1, 3).add(new Dot(A, 5)).add(new Dot(new Actor(-1, 2, ActorRole.FALLBACK), 300));
        assertThat(hex(DotSetCodec.encode(set)))
                .isEqualTo("02" + "0000000000000001" + "00" + "01" + "0002" + "0000" + "ffffffffffffffff" + "05" + "00"
                        + "ab0200");
        Record record = new Record(
                List.of(
                        new Sibling(new Dot(A, 1), new byte[] {7, 8}, 9, 0),
                        new Sibling(new Dot(A, 2), null, -1, 0),
                        new Sibling(new Dot(A, 3), new byte[0], 0, 128)),
                DotSet.empty());
        assertThat(hex(RecordCodec.encode(record)))
                .isEqualTo("01" + "00" + "03" + "0000000000000001" + "00" + "00" + "0000000000000009" + "06" + "0708"
                        + "0000000000000001" + "00" + "01" + "ffffffffffffffff" + "00"
                        + "0000000000000001" + "00" + "02" + "0000000000000000" + "03" + "8001");
    }

    @Test
    void ten_million_dots_above_a_gap_take_under_a_hundred_bytes() {
        DotSet set = DotSet.range(A, 1, 17).join(DotSet.range(A, 20, 10_000_019));
        assertThat(set.size()).isEqualTo(10_000_017);
        assertThat(DotSetCodec.encode(set)).hasSizeLessThan(100);
        assertThat(DotSetCodec.decode(DotSetCodec.encode(set))).isEqualTo(set);
    }

    @Test
    void a_value_and_one_dot_cost_at_most_25_bytes_more_than_the_value() {
        Dot dot = new Dot(new Actor(-3, 40, ActorRole.REPLICA), 2_000_000);
        Record record = new Record(
                List.of(new Sibling(dot, new byte[1_000], HybridTimestamp.of(1_800_000_000_000L, 9), 0)),
                DotSet.empty());
        assertThat(RecordCodec.encode(record)).hasSizeLessThanOrEqualTo(1_025);
    }

    @Test
    void rejects_non_canonical_sets() {
        String one = "0000000000000001";
        String two = "0000000000000002";
        assertRejected("02" + two + "00000000" + one + "00000000", "an actor above 2"); // actors in descending order
        assertRejected("02" + one + "00000000" + one + "00000000", "an actor above 1"); // an actor twice
        assertRejected("01" + one + "00000000" + "00", "the end"); // trailing byte
        assertRejected("8100" + one + "00000000", "the shortest form"); // overlong varint
        assertRejected("01" + one + "00" + "8000" + "0000", "the shortest form");
        assertRejected("01" + one + "00" + "00" + "ffffffffffffffffff01" + "00", "at most"); // counter beyond a long
        assertRejected("01" + one + "00" + "00" + "01" + "ffffffffffffffff7f", "at most"); // end beyond a long
        assertRejected(
                "01" + one + "00" + "01" + "00feffffffffffffff7f" + "0000",
                "no further interval"); // no range can follow
        assertRejected("01" + one + "ffffffff1f" + "00" + "0000", "at most"); // generation beyond an int
        assertRejected("", "a byte");
    }

    @Test
    void rejects_non_canonical_records() {
        String one = "0000000000000001" + "00";
        String time = "0000000000000000";
        for (String bytes : List.of(
                "0100" + "02" + one + "01" + time + "00" + one + "00" + time + "00", // siblings in descending order
                "0100" + "02" + one + "00" + time + "00" + one + "00" + time + "00", // a sibling twice
                "0100" + "01" + one + "00" + time + "01" + "00", // an explicit expiry of 0
                "0100" + "01" + one + "00" + time + "04", // a value beyond the end
                "0100" + "01" + one + "00" + time + "00" + "00")) { // trailing byte
            assertThatThrownBy(() -> RecordCodec.decode(HexFormat.of().parseHex(bytes)))
                    .as(bytes)
                    .isInstanceOf(MalformedBytesException.class);
        }
        assertThatThrownBy(() -> RecordCodec.decode(new byte[] {2, 0, 0}))
                .isInstanceOfSatisfying(MalformedBytesException.class, e -> {
                    assertThat(e.kind()).isEqualTo(MalformedBytesException.MalformationType.UNKNOWN_FORMAT);
                    assertThat(e).hasMessage("record format 2 at byte 0; expected format 1");
                });
    }

    @Test
    @Tag("slow")
    void arbitrary_bytes_are_rejected_or_are_a_canonical_encoding() {
        int accepted = 0;
        for (int seed = 0; seed < 15_000; seed++) {
            Generators generators = new Generators(seed);
            byte[] set = DotSetCodec.encode(generators.chance(0.5) ? generators.wideDotSet() : generators.dotSet());
            byte[] record = RecordCodec.encode(generators.recordWithOptionalValues());
            byte[] bound = new BoundContext(1, 2, 3, generators.dotSet()).encode();
            accepted += fuzz(seed, generators.mutated(set), DotSetCodec::decode, DotSetCodec::encode);
            accepted += fuzz(seed, generators.mutated(record), RecordCodec::decode, RecordCodec::encode);
            accepted += fuzz(seed, generators.mutated(bound), BoundContext::decode, BoundContext::encode);
            byte[] random = generators.bytes(generators.random().nextInt(60));
            fuzz(seed, random, DotSetCodec::decode, DotSetCodec::encode);
            fuzz(seed, random, BoundContext::decode, BoundContext::encode);
            if (random.length > 0) {
                random[0] = RecordCodec.FORMAT;
            }
            fuzz(seed, random, RecordCodec::decode, RecordCodec::encode);
        }
        assertThat(accepted)
                .as("mutations that are valid again, so that the test sees both")
                .isGreaterThan(1_000);
    }

    @Test
    void rejects_every_truncation() {
        for (int seed = 0; seed < 150; seed++) {
            Generators generators = new Generators(seed);
            byte[] set = DotSetCodec.encode(generators.wideDotSet());
            byte[] record = RecordCodec.encode(generators.recordWithOptionalValues());
            for (int length = 0; length < set.length; length++) {
                byte[] truncated = Arrays.copyOf(set, length);
                assertThatThrownBy(() -> DotSetCodec.decode(truncated)).isInstanceOf(MalformedBytesException.class);
            }
            for (int length = 0; length < record.length; length++) {
                byte[] truncated = Arrays.copyOf(record, length);
                assertThatThrownBy(() -> RecordCodec.decode(truncated)).isInstanceOf(MalformedBytesException.class);
            }
        }
    }

    @Test
    void sizes_that_exceed_the_input_cause_no_large_allocation() {
        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        String actor = "0000000000000001" + "00";
        List<String> oversizedSets = List.of(
                "ffffffff07", // 2^31-1 actors
                "ffffffffffffffffff01", // 2^64-1 actors
                "01" + actor + "ffffffff07" + "0000", // 2^31 intervals
                "01" + actor + "feffffff07" + "0000");
        List<String> oversizedRecords = List.of(
                "0100" + "ffffffff07", // siblings
                "0100" + "01" + actor + "00" + "0000000000000000" + "feffffff0f" + "0000", // a value of 2^31-2 bytes
                "0100" + "01" + actor + "00" + "0000000000000000" + "8080808010" + "0000");
        for (int round = 0; round < 3; round++) { // the first round loads classes
            long before = thread.getCurrentThreadAllocatedBytes();
            for (String bytes : oversizedSets) {
                assertThatThrownBy(() -> DotSetCodec.decode(HexFormat.of().parseHex(bytes)))
                        .isInstanceOf(MalformedBytesException.class);
            }
            for (String bytes : oversizedRecords) {
                assertThatThrownBy(() -> RecordCodec.decode(HexFormat.of().parseHex(bytes)))
                        .isInstanceOf(MalformedBytesException.class);
            }
            assertThat(thread.getCurrentThreadAllocatedBytes() - before).isLessThan(10_000_000L);
        }
    }

    @Test
    void a_record_has_its_predicted_size_where_its_numbers_need_a_second_byte() {
        Actor actor = new Actor(1, 64, ActorRole.REPLICA);
        List<Sibling> siblings = IntStream.rangeClosed(1, 128)
                .mapToObj(counter -> new Sibling(new Dot(actor, counter), new byte[1], 1, 0))
                .toList();
        Record record = new Record(siblings, DotSet.empty());

        assertThat(RecordCodec.encode(record).length).isEqualTo(RecordCodec.size(record));
    }

    private static <T> int fuzz(int seed, byte[] bytes, Function<byte[], T> decode, Function<T, byte[]> encode) {
        T value;
        try {
            value = decode.apply(bytes);
        } catch (MalformedBytesException rejection) {
            return 0;
        }
        assertThat(encode.apply(value)).as("seed %d", seed).isEqualTo(bytes);
        return 1;
    }

    private static void assertRejected(String bytes, String expected) {
        assertThatThrownBy(() -> DotSetCodec.decode(HexFormat.of().parseHex(bytes)))
                .as(bytes)
                .isInstanceOf(MalformedBytesException.class)
                .hasMessageContaining("expected")
                .hasMessageContaining(expected);
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
