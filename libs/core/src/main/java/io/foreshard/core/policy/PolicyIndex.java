package io.foreshard.core.policy;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the policies of a customer without looking at those of other customers. A pattern without wildcards is filed under its customer, and any other
 * under the text before its first wildcard. Only patterns that begin with the same text, or with a wildcard, are tried one by one.
 *
 * <p>Any number of threads may read it while none changes it.
 */
final class PolicyIndex {

    private static final RankedPolicy[] NONE = {};

    private final DecisivePolicies shortcut = new DecisivePolicies();
    private final Map<String, RankedPolicy[]> byCustomer = new HashMap<>();
    private final Map<String, RankedPolicy[]> byPrefix = new HashMap<>();

    /** How many policies have a prefix of each length. */
    private final NavigableMap<Integer, Integer> prefixLengths = new TreeMap<>();

    void add(RankedPolicy policy) {
        Glob customers = new Glob(policy.policy().customerPattern());
        String prefix = customers.prefix();
        if (customers.isLiteral()) {
            file(prefix, with(byCustomer.getOrDefault(prefix, NONE), policy));
        } else {
            prefixLengths.merge(prefix.length(), 1, Integer::sum);
            byPrefix.put(prefix, with(byPrefix.getOrDefault(prefix, NONE), policy));
        }
    }

    /** @param policy one that was added */
    void remove(RankedPolicy policy) {
        Glob customers = new Glob(policy.policy().customerPattern());
        String prefix = customers.prefix();
        if (customers.isLiteral()) {
            file(prefix, without(byCustomer.getOrDefault(prefix, NONE), policy));
        } else {
            prefixLengths.computeIfPresent(prefix.length(), (length, count) -> count == 1 ? null : count - 1);
            byPrefix.computeIfPresent(prefix, (key, filed) -> filed.length == 1 ? null : without(filed, policy));
        }
    }

    private void file(String customer, RankedPolicy[] own) {
        byCustomer.compute(customer, (key, before) -> own.length == 0 ? null : own);
        if (own.length == 1 && own[0].matchesAllItems()) {
            shortcut.put(customer, own[0].policy());
        } else {
            shortcut.remove(customer);
        }
    }

    /**
     * Answers the usual case of a policy per customer without reading that policy, which would be a miss in the processor's cache.
     *
     * @return the customer's own policy if it alone counts for the item, or null if the caller has to go through {@link #of}
     */
    @Nullable
    OperatorPolicy decisive(ItemId item) {
        OperatorPolicy own = shortcut.get(item.customerId());
        return own == null || (!byPrefix.isEmpty() && mayBeAffected(item)) ? null : own;
    }

    /** Returns the policies whose pattern matches the customer, the narrowest first. The caller must not change the array. */
    RankedPolicy[] of(String customer) {
        RankedPolicy[] own = byCustomer.getOrDefault(customer, NONE);
        if (byPrefix.isEmpty()) {
            return own;
        }
        List<RankedPolicy> found = withWildcards(customer);
        Collections.addAll(found, own);
        found.sort(RankedPolicy.NARROWEST_FIRST);
        return found.toArray(NONE);
    }

    /** A policy that names the customer has a narrowness of at least the id's length, so only a pattern that reaches this can come before it. */
    private boolean mayBeAffected(ItemId item) {
        for (RankedPolicy other : withWildcards(item.customerId())) {
            boolean counts = other.narrowness() >= item.customerId().length()
                    || other.policy().restricts()
                    || !other.policy().exemptFrom().isEmpty();
            if (counts && other.matchesItem(item.customerId(), item.itemId())) {
                return true;
            }
        }
        return false;
    }

    /** Returns a new list of the policies that match the customer through a wildcard. */
    private List<RankedPolicy> withWildcards(String customer) {
        List<RankedPolicy> found = new ArrayList<>();
        for (int length : prefixLengths.keySet()) {
            if (length > customer.length()) {
                break;
            }
            for (RankedPolicy candidate : byPrefix.getOrDefault(customer.substring(0, length), NONE)) {
                if (new Glob(candidate.policy().customerPattern()).matches(customer)) {
                    found.add(candidate);
                }
            }
        }
        return found;
    }

    private static RankedPolicy[] with(RankedPolicy[] filed, RankedPolicy added) {
        RankedPolicy[] all = Arrays.copyOf(filed, filed.length + 1);
        all[filed.length] = added;
        Arrays.sort(all, RankedPolicy.NARROWEST_FIRST);
        return all;
    }

    private static RankedPolicy[] without(RankedPolicy[] filed, RankedPolicy policy) {
        return Stream.of(filed).filter(each -> !each.equals(policy)).toArray(RankedPolicy[]::new);
    }
}
