package io.foreshard.core.policy;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The operators' policies in force. The residencies of all that match an item hold together, except those from which one of them exempts its items. The
 * narrowest one gives the other settings. Each customer may have a policy, because a look-up goes through a {@link PolicyIndex}. Any number of threads may
 * read it while none changes it.
 */
public final class PolicySet {

    private final Map<String, RankedPolicy> byId = new HashMap<>();
    private final NavigableSet<RankedPolicy> ordered = new TreeSet<>(RankedPolicy.NARROWEST_FIRST);
    private PolicyIndex index = new PolicyIndex();

    /** Adds a policy or replaces the one of this id. */
    public void put(OperatorPolicy policy) {
        remove(policy.id());
        RankedPolicy ranked = RankedPolicy.of(policy);
        byId.put(policy.id(), ranked);
        ordered.add(ranked);
        index.add(ranked);
    }

    public void remove(String id) {
        RankedPolicy removed = byId.remove(id);
        if (removed != null) {
            ordered.remove(removed);
            index.remove(removed);
        }
    }

    public void replaceAll(Collection<OperatorPolicy> policies) {
        byId.clear();
        ordered.clear();
        index = new PolicyIndex();
        policies.forEach(this::put);
    }

    public Optional<OperatorPolicy> named(String id) {
        return Optional.ofNullable(byId.get(id)).map(RankedPolicy::policy);
    }

    /** The policies as they were set, the narrowest first. */
    public Stream<OperatorPolicy> all() {
        return ordered.stream().map(RankedPolicy::policy);
    }

    /** The narrowest policy that matches, with the residency that holds for the item, or empty. */
    public Optional<OperatorPolicy> of(ItemId item) {
        OperatorPolicy decisive = index.decisive(item);
        return decisive != null ? Optional.of(decisive) : resolve(item.customerId(), item.itemId());
    }

    /** Returns the policies that apply to some items of a customer, and perhaps not to others. */
    public Stream<OperatorPolicy> ofSomeItems(String customerId) {
        return Stream.of(index.of(customerId))
                .filter(ranked -> !ranked.matchesAllItems())
                .map(RankedPolicy::policy);
    }

    Optional<OperatorPolicy> resolve(String customerId, String itemId) {
        RankedPolicy[] candidates = index.of(customerId);
        if (candidates.length == 0) {
            return Optional.empty();
        }
        List<OperatorPolicy> matching = new ArrayList<>(candidates.length);
        for (RankedPolicy ranked : candidates) {
            if (ranked.matchesItem(customerId, itemId)) {
                matching.add(ranked.policy());
            }
        }
        return matching.isEmpty() ? Optional.empty() : Optional.of(combine(matching.get(0), matching));
    }

    private static OperatorPolicy combine(OperatorPolicy policy, List<OperatorPolicy> matching) {
        if (matching.size() == 1) {
            return policy;
        }
        List<OperatorPolicy> holding = new ArrayList<>(matching.size());
        for (OperatorPolicy candidate : matching) {
            if (candidate.restricts() && !isLifted(candidate, matching)) {
                holding.add(candidate);
            }
        }
        return policy.withResidencies(holding);
    }

    private static boolean isLifted(OperatorPolicy policy, List<OperatorPolicy> matching) {
        for (OperatorPolicy other : matching) {
            if (other.lifts(policy)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a policy of this set with the residency that follows from all policies that match every one of its items. */
    public OperatorPolicy combinedWithCovering(OperatorPolicy policy) {
        return combine(
                policy,
                overlapping(policy)
                        .filter(other -> other.equals(policy) || other.covers(policy))
                        .toList());
    }

    /** The policies that match some items of this one, the narrowest first. It is among them if it is in the set. */
    public Stream<OperatorPolicy> overlapping(OperatorPolicy policy) {
        return candidatesFor(policy).map(RankedPolicy::policy).filter(policy::overlaps);
    }

    /** The policies that rank below this one, match some of its items, and forbid a place that it allows; the narrowest first. */
    public Stream<OperatorPolicy> widerAndStricterThan(OperatorPolicy narrow) {
        RankedPolicy ranked = RankedPolicy.of(narrow);
        return candidatesFor(narrow)
                .filter(wide -> RankedPolicy.NARROWEST_FIRST.compare(ranked, wide) < 0)
                .map(RankedPolicy::policy)
                .filter(wide -> !wide.id().equals(narrow.id()) && narrow.allowsMoreThan(wide) && narrow.overlaps(wide));
    }

    private Stream<RankedPolicy> candidatesFor(OperatorPolicy policy) {
        Glob customers = new Glob(policy.customerPattern());
        return customers.isLiteral() ? Stream.of(index.of(customers.prefix())) : ordered.stream();
    }
}
