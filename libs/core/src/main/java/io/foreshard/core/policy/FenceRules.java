package io.foreshard.core.policy;

import io.foreshard.core.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Turns the policies for one item id into the form that the fence of a table group takes: a list in which the first rule that matches a customer decides, and
 * none allows. The list forbids all that the policies forbid. It forbids more only for customers that need the exemptions of two policies with wildcards at
 * once, or whose exemptions contradict each other's order.
 */
public final class FenceRules {

    public record Rule(Glob customers, boolean forbids) {}

    private FenceRules() {}

    /** @param forbids whether a policy forbids the fence's partition */
    public static List<Rule> of(PolicySet policies, String itemId, Predicate<OperatorPolicy> forbids) {
        List<Rule> rules = new ArrayList<>();
        List<OperatorPolicy> forbidding = new ArrayList<>();
        List<OperatorPolicy> exempting = new ArrayList<>();
        for (OperatorPolicy policy : policies.all().toList()) {
            boolean matters = forbids.test(policy) || !policy.exemptFrom().isEmpty();
            if (!matters || !new Glob(policy.itemPattern()).matches(itemId)) {
                continue;
            }
            Glob customers = new Glob(policy.customerPattern());
            if (customers.isLiteral()) {
                rules.add(new Rule(
                        customers,
                        policies.resolve(customers.prefix(), itemId)
                                .filter(forbids)
                                .isPresent()));
                continue;
            }
            if (forbids.test(policy)) {
                forbidding.add(policy);
            }
            if (!policy.exemptFrom().isEmpty()) {
                exempting.add(policy);
            }
        }
        addWildcards(forbidding, exempting, rules);
        return rules;
    }

    /** An exemption has to follow the policies that still hold for its customers, and should precede those that it lifts. */
    private static void addWildcards(
            List<OperatorPolicy> forbidding, List<OperatorPolicy> exempting, List<Rule> rules) {
        while (!forbidding.isEmpty()) {
            List<OperatorPolicy> free = exempting.stream()
                    .filter(exempt -> forbidding.stream().allMatch(one -> exempt.lifts(one) || !exempt.overlaps(one)))
                    .toList();
            free.forEach(exempt -> rules.add(new Rule(new Glob(exempt.customerPattern()), false)));
            exempting.removeAll(free);
            OperatorPolicy next = forbidding.stream()
                    .filter(one -> exempting.stream().noneMatch(exempt -> exempt.lifts(one)))
                    .findFirst()
                    .orElse(forbidding.get(0));
            rules.add(new Rule(new Glob(next.customerPattern()), true));
            forbidding.remove(next);
            exempting.remove(next);
        }
    }
}
