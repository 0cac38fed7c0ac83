package io.foreshard.core.policy;

import io.foreshard.core.Glob;
import java.util.Comparator;

/**
 * A policy with what every look-up needs of it, computed once. Immutable.
 *
 * @param narrowness see {@link OperatorPolicy#narrowness}
 * @param matchesAllItems whether its pattern for items is {@code *}
 */
record RankedPolicy(OperatorPolicy policy, int narrowness, boolean matchesAllItems) {

    static final Comparator<RankedPolicy> NARROWEST_FIRST = Comparator.comparingInt(RankedPolicy::narrowness)
            .reversed()
            .thenComparing(ranked -> ranked.policy().id());

    static RankedPolicy of(OperatorPolicy policy) {
        return new RankedPolicy(policy, policy.narrowness(), new Glob(policy.itemPattern()).matchesAll());
    }

    boolean matchesItem(String customerId, String itemId) {
        return matchesAllItems || policy.matchesItem(customerId, itemId);
    }
}
