package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Held;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Judges a register whose value is a list to which each change appends a unique element. Every value then shows the order
 * of all changes before it, so linearizability needs no search (Kingsbury and Alvaro, Elle, VLDB 2020, section 3): all
 * values are prefixes of one list, and a call sees at least what any caller had seen when it began.
 */
final class RegisterAppendHistory {
    private final String key;
    private final ViolationLog violations;

    /** The elements that a caller has tried to append, unless the call reported a failure. */
    private final Set<String> possible = new HashSet<>();

    private final NavigableMap<Integer, Long> versionByLength = new TreeMap<>();
    private List<String> longest = List.of();

    RegisterAppendHistory(String key, ViolationLog violations) {
        this.key = key;
        this.violations = violations;
    }

    /** Returns the value that results from an append. The empty text stands for a register without a value. */
    static String append(String list, String element) {
        return list.isEmpty() ? element : list + " " + element;
    }

    private static List<String> parse(String list) {
        return list.isEmpty() ? List.of() : List.of(list.split(" "));
    }

    String key() {
        return key;
    }

    /** Returns the number of elements that a call must see if it begins now. */
    int knownLength() {
        return longest.size();
    }

    void onAppendBegun(String element) {
        possible.add(element);
    }

    /** Records that no attempt to append the element was applied, or ever will be. */
    void onNotApplied(String element) {
        possible.remove(element);
        if (longest.contains(element)) {
            fail(Checker.FALSE_OUTCOME, "the append of " + element + " was reported as not applied: " + longest);
        }
    }

    /** Records the value that a successful append has returned. */
    void onApplied(String element, String list) {
        if (!parse(list).contains(element)) {
            fail(Checker.FALSE_OUTCOME, "the append of " + element + " returned " + parse(list));
        }
    }

    /** @param minLength the {@link #knownLength} when the call began */
    void onSeen(int minLength, String list) {
        List<String> seen = parse(list);
        int common = Math.min(seen.size(), longest.size());
        if (new HashSet<>(seen).size() < seen.size()) {
            fail(Checker.FALSE_OUTCOME, "an append was applied twice: " + seen);
        } else if (!possible.containsAll(seen)) {
            fail(Checker.FALSE_OUTCOME, "an append that was reported as not applied is in " + seen);
        } else if (!seen.subList(0, common).equals(longest.subList(0, common))) {
            fail(Checker.NOT_LINEARIZABLE, "callers saw both " + longest + " and " + seen);
        } else if (seen.size() < minLength) {
            fail(Checker.NOT_LINEARIZABLE, "a call saw " + seen + " after " + longest.subList(0, minLength));
        } else if (seen.size() > longest.size()) {
            longest = seen;
        }
    }

    /** Like {@link #onSeen(int, String)}, and checks that each value has one version, and that versions rise. */
    void onSeen(int minLength, Held<String> held) {
        onSeen(minLength, held.value());
        int length = parse(held.value()).size();
        Map.Entry<Integer, Long> shorter = versionByLength.lowerEntry(length);
        Map.Entry<Integer, Long> longer = versionByLength.higherEntry(length);
        if (versionByLength.computeIfAbsent(length, unseen -> held.version()) != held.version()
                || shorter != null && shorter.getValue() >= held.version()
                || longer != null && longer.getValue() <= held.version()) {
            fail(Checker.NOT_LINEARIZABLE, held + " contradicts the versions by length " + versionByLength);
        }
    }

    private void fail(Checker checker, String detail) {
        violations.add(checker, "register " + key + ": " + detail);
    }
}
