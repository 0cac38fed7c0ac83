package io.foreshard.core.policy;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The operators' policies in force; of those that match an item the narrowest one counts, and may inherit regions and pin from a wider one. Not thread-safe. */
public final class PolicySet {

    private static final Comparator<OperatorPolicy> NARROWEST_FIRST =
            Comparator.comparingInt(OperatorPolicy::narrowness).reversed().thenComparing(OperatorPolicy::id);

    private final Map<String, OperatorPolicy> byId = new TreeMap<>();
    private List<OperatorPolicy> ordered = List.of();

    /** Adds a policy or replaces the one of this id. */
    public void put(OperatorPolicy policy) {
        byId.put(policy.id(), policy);
        order();
    }

    public void remove(String id) {
        byId.remove(id);
        order();
    }

    public void replaceAll(Collection<OperatorPolicy> policies) {
        byId.clear();
        policies.forEach(policy -> byId.put(policy.id(), policy));
        order();
    }

    /** The narrowest policy that matches, with the regions and the pin that it inherits, or empty. */
    public Optional<OperatorPolicy> of(ItemId item) {
        OperatorPolicy narrowest = null;
        for (OperatorPolicy policy : ordered) {
            if (!policy.matches(item)) {
                continue;
            }
            if (!policy.inheritsResidency()) {
                return Optional.of(narrowest == null ? policy : narrowest.withResidencyOf(policy));
            }
            narrowest = narrowest == null ? policy : narrowest;
        }
        return Optional.ofNullable(narrowest);
    }

    /** The policies that decide where data may be, the narrowest first. The first one that matches an item decides for it. */
    public List<OperatorPolicy> deciding() {
        return ordered.stream().filter(policy -> !policy.inheritsResidency()).toList();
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
        return deciding().stream()
                .filter(wide -> !wide.id().equals(narrow.id()) && NARROWEST_FIRST.compare(narrow, wide) < 0)
                .filter(wide -> new Glob(wide.customerPattern()).overlaps(new Glob(narrow.customerPattern()))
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

    private void order() {
        ordered = byId.values().stream().sorted(NARROWEST_FIRST).toList();
    }
}
