package io.foreshard.core.policy;

import io.foreshard.core.Glob;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the policies of a customer without looking at those of other customers. A pattern without wildcards is filed under its customer, and any other
 * under the text before its first wildcard. Only patterns that begin with the same text, or with a wildcard, are tried one by one.
 *
 * <p>Any number of threads may read it while none changes it.
 */
final class PolicyIndex {

    private static final RankedPolicy[] NONE = {};

    private final Map<String, RankedPolicy[]> byCustomer = new HashMap<>();
    private final Map<String, RankedPolicy[]> byPrefix = new HashMap<>();

    /** How many policies have a prefix of each length. */
    private final NavigableMap<Integer, Integer> prefixLengths = new TreeMap<>();

    void add(RankedPolicy policy) {
        Glob customers = new Glob(policy.policy().customerPattern());
        String prefix = customers.prefix();
        if (!customers.isLiteral()) {
            prefixLengths.merge(prefix.length(), 1, Integer::sum);
        }
        mapOf(customers).merge(prefix, new RankedPolicy[] {policy}, PolicyIndex::merged);
    }

    /** @param policy one that was added */
    void remove(RankedPolicy policy) {
        Glob customers = new Glob(policy.policy().customerPattern());
        String prefix = customers.prefix();
        if (!customers.isLiteral()) {
            prefixLengths.computeIfPresent(prefix.length(), (length, count) -> count == 1 ? null : count - 1);
        }
        mapOf(customers).computeIfPresent(prefix, (key, filed) -> filed.length == 1 ? null : without(filed, policy));
    }

    void clear() {
        byCustomer.clear();
        byPrefix.clear();
        prefixLengths.clear();
    }

    /** Returns the policies whose pattern matches the customer, the narrowest first. The caller must not change the array. */
    RankedPolicy[] of(String customer) {
        RankedPolicy[] own = byCustomer.getOrDefault(customer, NONE);
        if (byPrefix.isEmpty()) {
            return own;
        }
        List<RankedPolicy> found = new ArrayList<>(Arrays.asList(own));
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
        found.sort(RankedPolicy.NARROWEST_FIRST);
        return found.toArray(NONE);
    }

    private Map<String, RankedPolicy[]> mapOf(Glob customers) {
        return customers.isLiteral() ? byCustomer : byPrefix;
    }

    private static RankedPolicy[] merged(RankedPolicy[] filed, RankedPolicy[] added) {
        return Stream.concat(Stream.of(filed), Stream.of(added))
                .sorted(RankedPolicy.NARROWEST_FIRST)
                .toArray(RankedPolicy[]::new);
    }

    private static RankedPolicy[] without(RankedPolicy[] filed, RankedPolicy policy) {
        return Stream.of(filed).filter(each -> !each.equals(policy)).toArray(RankedPolicy[]::new);
    }
}
