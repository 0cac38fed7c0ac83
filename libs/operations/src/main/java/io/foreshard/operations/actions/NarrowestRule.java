package io.foreshard.operations.actions;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.schemas.PlacementPolicy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Up to release 0.6, only the narrowest policy that did not inherit decided where an item may be. This finds where that rule allows more than today's. */
public final class NarrowestRule {

    private NarrowestRule() {}

    /** Returns, by the name of a policy, the wider ones that it overrules by that rule although it is not exempt from them. */
    public static SortedMap<String, List<String>> overruled(Collection<PlacementPolicy> policies) {
        PolicySet all = new PolicySet();
        all.replaceAll(policies.stream().map(PoliciesInForce::toPolicy).toList());
        SortedMap<String, List<String>> overruled = new TreeMap<>();
        policies.stream()
                .filter(policy -> !policy.getInheritsResidency())
                .map(PoliciesInForce::toPolicy)
                .forEach(narrow -> overruled.put(
                        narrow.id(),
                        all.widerAndStricterThan(narrow)
                                .filter(wide -> !narrow.lifts(wide))
                                .map(OperatorPolicy::id)
                                .sorted()
                                .toList()));
        overruled.values().removeIf(List::isEmpty);
        return overruled;
    }

    /**
     * Returns the next policies of earlier releases that need exemptions to keep their meaning, with these; empty if none is left. A policy that has a list of
     * exemptions, even an empty one, was not set under that rule. A wider policy therefore waits until those that overrule it have theirs.
     */
    public static Map<String, Optional<PlacementPolicy>> nextConversions(Map<String, PlacementPolicy> byId) {
        List<PlacementPolicy> earlier = byId.values().stream()
                .filter(policy -> policy.getExemptFrom() == null)
                .toList();
        SortedMap<String, List<String>> overruled = overruled(earlier);
        Set<String> waiting = overruled.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        return earlier.stream()
                .filter(policy -> overruled.containsKey(policy.getId()) && !waiting.contains(policy.getId()))
                .collect(Collectors.toMap(
                        PlacementPolicy::getId,
                        policy -> Optional.of(PlacementPolicy.newBuilder(policy)
                                .setExemptFrom(overruled.get(policy.getId()))
                                .build())));
    }
}
