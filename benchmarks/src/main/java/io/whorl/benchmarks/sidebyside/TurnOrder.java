package io.whorl.benchmarks.sidebyside;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The order in which contenders take their turns. Every second round mirrors the previous one, so that a steady change
 * in the machine's speed favours no contender. Every pair of rounds starts with another contender, so that all of them
 * take every position.
 */
public final class TurnOrder {
    private TurnOrder() {}

    /** Returns the order of a round, counted from 0. For three contenders, the rounds are ABC, CBA, BCA, ACB, CAB, BAC. */
    public static <T> List<T> of(List<T> contenders, int round) {
        List<T> order = new ArrayList<>(contenders);
        Collections.rotate(order, -(round / 2));
        if (round % 2 == 1) {
            Collections.reverse(order);
        }
        return order;
    }
}
