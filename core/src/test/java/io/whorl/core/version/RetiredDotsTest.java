package io.whorl.core.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Compares dot sets that have a retirement mark with plain sets of dots, in a small universe. */
class RetiredDotsTest {
    private static final int SEEDS = 5_000;
    private static final int INCARNATIONS = 6;
    private static final int COUNTERS = 4;

    @Test
    void operations_agree_with_plain_sets_for_any_retirement_marks() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Universe universe = new Universe(seed);
            Sample x = universe.sample();
            Sample y = universe.sample();
            DotSet a = x.set;
            DotSet b = y.set;

            TreeSet<Dot> union = new TreeSet<>(x.dots);
            union.addAll(y.dots);
            universe.assertSame(seed, a.join(b), union);
            assertThat(a.join(b)).as("seed %d", seed).isEqualTo(b.join(a)).hasSameHashCodeAs(b.join(a));
            assertThat(a.join(b).retiredThrough()).isEqualTo(Math.max(a.retiredThrough(), b.retiredThrough()));

            TreeSet<Dot> common = new TreeSet<>(x.dots);
            common.retainAll(y.dots);
            universe.assertSame(seed, a.intersect(b), common);
            assertThat(a.intersect(b)).as("seed %d", seed).isEqualTo(b.intersect(a));

            TreeSet<Dot> rest = new TreeSet<>(x.dots);
            rest.removeAll(y.dots);
            if (a.retiredThrough() > b.retiredThrough()) {
                // A mark cannot be split, so the difference keeps the mark of the first set.
                rest.addAll(universe.covered(a.retiredThrough()));
            }
            universe.assertSame(seed, a.minus(b), rest);
            assertThat(a.minus(b).join(b)).as("seed %d", seed).isEqualTo(a.join(b));

            boolean contained = a.retiredThrough() >= b.retiredThrough() && x.dots.containsAll(y.dots);
            assertThat(a.containsAll(b)).as("seed %d: %s in %s", seed, b, a).isEqualTo(contained);
            assertThat(a.minus(b).isEmpty()).as("seed %d", seed).isEqualTo(b.containsAll(a));
            universe.assertSame(seed, a, x.dots);
            universe.assertSame(seed, b, y.dots);
        }
    }

    @Test
    void the_laws_of_set_algebra_hold() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Universe universe = new Universe(seed);
            DotSet a = universe.sample().set;
            DotSet b = universe.sample().set;
            DotSet c = universe.sample().set;
            assertThat(a.join(b).join(c)).as("seed %d", seed).isEqualTo(a.join(b.join(c)));
            assertThat(a.intersect(b).intersect(c)).as("seed %d", seed).isEqualTo(a.intersect(b.intersect(c)));
            assertThat(a.intersect(b.join(c)))
                    .as("seed %d", seed)
                    .isEqualTo(a.intersect(b).join(a.intersect(c)));
            assertThat(a.join(a.intersect(b))).as("seed %d", seed).isEqualTo(a);
            assertThat(a.join(a)).isSameAs(a);
            assertThat(a.join(b).containsAll(a)).as("seed %d", seed).isTrue();
            assertThat(a.containsAll(a.intersect(b))).as("seed %d", seed).isTrue();
            assertThat(a.bases().bases()).isEqualTo(a.bases());
            assertThat(a.bases().retiredThrough()).isEqualTo(a.retiredThrough());
        }
    }

    @Test
    void adding_and_building_never_list_retired_dots() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Universe universe = new Universe(seed);
            Sample x = universe.sample();
            Dot dot = universe.dot();
            TreeSet<Dot> more = new TreeSet<>(x.dots);
            more.add(dot);
            universe.assertSame(seed, x.set.add(dot), more);
            universe.assertSame(seed, DotSet.builder().add(dot).join(x.set).build(), more);
            assertThat(x.set.contains(dot)).as("seed %d", seed).isEqualTo(x.dots.contains(dot));
            boolean covered = universe.covered(x.set.retiredThrough()).contains(dot);
            assertThat(x.set.base(dot.actor()) == Long.MAX_VALUE).isEqualTo(covered);
            assertThat(x.set.highest(dot.actor()) == Long.MAX_VALUE).isEqualTo(covered);
            assertThat(x.set.only(actor -> true).retiredThrough()).isZero();
        }
    }

    @Test
    void the_encoding_has_only_the_mark_and_any_later_table_resolves_it() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Universe universe = new Universe(seed);
            DotSet a = universe.sample().set;
            DotSet decoded = DotSetCodec.decode(DotSetCodec.encode(a));
            assertThat(decoded).as("seed %d", seed).isEqualTo(a);
            assertThat(decoded.isResolved()).isEqualTo(a.retiredThrough() == 0);
            RetiredIncarnations later = universe.table.with(universe.table.latestNumber() + 1, List.of(99L));
            DotSet resolved = decoded.resolved(later);
            for (Dot dot : universe.all) {
                assertThat(resolved.contains(dot)).as("seed %d", seed).isEqualTo(a.contains(dot));
            }
        }
    }

    @Test
    void rejects_a_mark_that_is_unknown_or_unresolved() {
        RetiredIncarnations table = RetiredIncarnations.none().with(7, List.of(1L));
        DotSet decoded = DotSetCodec.decode(DotSetCodec.encode(DotSet.ofRetired(table.latestNumber(), table)));
        assertThatThrownBy(() -> decoded.resolved(RetiredIncarnations.none()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("unknown retirement number");
        assertThatThrownBy(() -> decoded.contains(new Dot(new Actor(1, 0, ActorRole.REPLICA), 1)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("resolved");
    }

    @Test
    void a_mark_adds_bytes_only_to_sets_that_have_one() {
        DotSet set = DotSet.range(new Actor(1, 0, ActorRole.REPLICA), 1, 3);
        assertThat(DotSetCodec.encode(set)).startsWith(1).hasSize(13);
        RetiredIncarnations table = RetiredIncarnations.none().with(300, List.of(2L, 3L, 4L));
        DotSet retired = set.join(DotSet.ofRetired(table.latestNumber(), table));
        assertThat(DotSetCodec.encode(retired)).hasSize(13 - 1 + 3 + 2);
        assertThat(retired).hasToString("{closed 300, 1:1..3}");
    }

    @Test
    void the_table_keeps_each_retirement_number_and_round_trips() {
        for (int seed = 0; seed < 1_000; seed++) {
            Generators generators = new Generators(seed);
            RetiredIncarnations table = RetiredIncarnations.none();
            List<Long> retired = new ArrayList<>();
            for (int i = generators.random().nextInt(5); i > 0; i--) {
                List<Long> incarnations = new ArrayList<>();
                for (int k = generators.random().nextInt(1, 6); k > 0; k--) {
                    incarnations.add(generators.random().nextLong());
                }
                long number = table.latestNumber() + generators.random().nextInt(1, 300);
                RetiredIncarnations before = table;
                table = table.with(number, incarnations);
                for (long incarnation : incarnations) {
                    assertThat(table.retirementOf(incarnation)).isEqualTo(number);
                    assertThat(table.isRetired(incarnation, number - 1)).isFalse();
                    assertThat(table.isRetired(incarnation, number)).isTrue();
                    assertThat(before.retirementOf(incarnation)).isZero();
                }
                retired.addAll(incarnations);
            }
            assertThat(table.size()).isEqualTo(retired.size());
            ByteWriter out = new ByteWriter();
            table.write(out);
            ByteReader in = new ByteReader(out.toByteArray());
            assertThat(RetiredIncarnations.read(in)).as("seed %d", seed).isEqualTo(table);
            in.expectEnd();
        }
    }

    @Test
    void ten_thousand_restarts_cost_about_eighty_kilobytes() {
        Generators generators = new Generators(1);
        RetiredIncarnations table = RetiredIncarnations.none();
        for (int retirement = 1; retirement <= 1_000; retirement++) {
            List<Long> incarnations = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                incarnations.add(generators.random().nextLong());
            }
            table = table.with(retirement * 3L, incarnations);
        }
        ByteWriter out = new ByteWriter();
        table.write(out);
        assertThat(out.toByteArray()).hasSizeBetween(80_000, 83_000);
    }

    /** A dot set, and the plain set of all dots that it represents. */
    private record Sample(DotSet set, TreeSet<Dot> dots) {}

    private static final class Universe {
        private final Generators random;
        private final TreeSet<Dot> all = new TreeSet<>();
        private RetiredIncarnations table = RetiredIncarnations.none();

        Universe(long seed) {
            random = new Generators(seed);
            for (int incarnation = 1; incarnation <= INCARNATIONS; incarnation++) {
                for (int counter = 1; counter <= COUNTERS; counter++) {
                    all.add(new Dot(new Actor(incarnation, 0, ActorRole.REPLICA), counter));
                    all.add(new Dot(new Actor(incarnation, 0, ActorRole.FALLBACK), counter));
                }
            }
            long number = 0;
            for (int i = random.random().nextInt(4); i > 0; i--) {
                number += random.random().nextInt(1, 4);
                table = table.with(number, List.of((long) random.random().nextInt(1, INCARNATIONS + 1), 50L + number));
            }
        }

        Dot dot() {
            return random.oneOf(List.copyOf(all));
        }

        Sample sample() {
            TreeSet<Dot> dots = new TreeSet<>();
            DotSet set = DotSet.empty();
            long retired = table.latestNumber() == 0 ? 0 : random.random().nextLong(0, table.latestNumber() + 1);
            if (retired > 0) {
                set = DotSet.ofRetired(retired, table);
                dots.addAll(covered(retired));
            }
            for (int i = random.random().nextInt(8); i > 0; i--) {
                Dot dot = dot();
                set = set.add(dot);
                dots.add(dot);
            }
            return new Sample(set, dots);
        }

        TreeSet<Dot> covered(long retired) {
            TreeSet<Dot> covered = new TreeSet<>(all);
            covered.removeIf(dot -> !table.isRetired(dot.actor().incarnation(), retired));
            return covered;
        }

        void assertSame(int seed, DotSet actual, TreeSet<Dot> expected) {
            TreeSet<Dot> contained = new TreeSet<>(all);
            contained.removeIf(dot -> !actual.contains(dot));
            assertThat(contained).as("seed %d: %s", seed, actual).isEqualTo(expected);
            for (DotRange range : actual.ranges()) {
                assertThat(table.isRetired(range.actor().incarnation(), actual.retiredThrough()))
                        .as("seed %d: %s lists a retired dot", seed, actual)
                        .isFalse();
            }
        }
    }

    @Test
    void sharing_memory_changes_no_table_even_if_two_lineages_continue_the_same_one() {
        Supplier<List<RetiredIncarnations>> tables = () -> {
            RetiredIncarnations first = RetiredIncarnations.none().with(3, List.of(20L));
            return List.of(
                    first, first.with(5, List.of(10L, -1L)), first.with(5, List.of(30L)), first.with(4, List.of(10L)));
        };
        List<RetiredIncarnations> sharing = tables.get();

        sharing.forEach(earlier -> sharing.forEach(later -> later.shareMemoryWith(earlier)));

        assertThat(sharing).isEqualTo(tables.get());
        assertThat(sharing).extracting(RetiredIncarnations::size).containsExactly(1, 3, 2, 2);
        assertThat(sharing).extracting(one -> one.retirementOf(10)).containsExactly(0L, 5L, 0L, 4L);
    }
}
