package io.foreshard.core.policy;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The operators' policies in force; of those that match an item the narrowest one counts, and may inherit regions and pin from a wider one. Each customer
 * may have a policy, because a look-up goes through a {@link PolicyIndex}. Any number of threads may read it while none changes it.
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

    /** The narrowest policy that matches, with the regions and the pin that it inherits, or empty. */
    public Optional<OperatorPolicy> of(ItemId item) {
        OperatorPolicy decisive = index.decisive(item);
        return decisive != null ? Optional.of(decisive) : resolve(item);
    }

    private Optional<OperatorPolicy> resolve(ItemId item) {
        OperatorPolicy narrowest = null;
        for (RankedPolicy ranked : index.of(item.customerId())) {
            if (!ranked.matchesItem(item.itemId())) {
                continue;
            }
            if (!ranked.inheritsResidency()) {
                return Optional.of(narrowest == null ? ranked.policy() : narrowest.withResidencyOf(ranked.policy()));
            }
            narrowest = narrowest == null ? ranked.policy() : narrowest;
        }
        return Optional.ofNullable(narrowest);
    }

    /** The policies that decide where data may be, the narrowest first. The first one that matches an item decides for it. */
    public List<OperatorPolicy> deciding() {
        return deciding(ordered.stream()).toList();
    }

    private static Stream<OperatorPolicy> deciding(Stream<RankedPolicy> policies) {
        return policies.filter(ranked -> !ranked.inheritsResidency()).map(RankedPolicy::policy);
    }

    /** The policy that would decide where all items of this one may be if this one did not, or empty if no single policy matches them all. */
    public Optional<OperatorPolicy> covering(OperatorPolicy narrow) {
        return widerThan(narrow)
                .filter(wide -> new Glob(wide.customerPattern()).covers(new Glob(narrow.customerPattern()))
                        && new Glob(wide.itemPattern()).covers(new Glob(narrow.itemPattern())))
                .findFirst();
    }

    /** The policies that rank below this one, decide where data may be, and match some of its items; the narrowest first. */
    public Stream<OperatorPolicy> widerThan(OperatorPolicy narrow) {
        RankedPolicy ranked = RankedPolicy.of(narrow);
        Glob customers = new Glob(narrow.customerPattern());
        Stream<RankedPolicy> candidates =
                customers.isLiteral() ? Stream.of(index.of(customers.prefix())) : ordered.stream();
        return deciding(candidates.filter(wide -> RankedPolicy.NARROWEST_FIRST.compare(ranked, wide) < 0))
                .filter(wide -> !wide.id().equals(narrow.id()))
                .filter(wide -> new Glob(wide.customerPattern()).overlaps(customers)
                        && new Glob(wide.itemPattern()).overlaps(new Glob(narrow.itemPattern())));
    }

    /** A narrower policy allows, for some items of a wider one, a place that the wider one forbids. */
    public record Exemption(OperatorPolicy narrow, OperatorPolicy wide) {}

    /** All exemptions, judged by the patterns alone: no such item needs to exist. */
    public List<Exemption> exemptions(AllowedHomes homes) {
        return deciding().stream()
                .flatMap(narrow -> widerThan(narrow)
                        .filter(wide -> allowsMore(narrow, wide, homes))
                        .map(wide -> new Exemption(narrow, wide)))
                .toList();
    }

    private static boolean allowsMore(OperatorPolicy narrow, OperatorPolicy wide, AllowedHomes homes) {
        return !homes.of(wide).containsAll(homes.of(narrow))
                || homes.topology().regions().stream()
                        .anyMatch(region -> narrow.allowsRegion(region) && !wide.allowsRegion(region));
    }
}
