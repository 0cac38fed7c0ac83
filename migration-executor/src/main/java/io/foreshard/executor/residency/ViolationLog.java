package io.foreshard.executor.residency;

import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.workflows.residency.ViolationScan.Count;
import io.foreshard.workflows.residency.ViolationScan.Findings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the log says of each policy: once when items are found where it forbids them, and once when there are none. For one thread. */
final class ViolationLog {

    /** Whether each was violated when it was last logged. */
    private final Map<OperatorPolicy, Boolean> known = new HashMap<>();

    /** How much is left, by policy. A policy that may have more at a partition that did not answer is missing rather than clean. */
    static Map<String, Long> left(Collection<OperatorPolicy> policies, Findings found) {
        Map<String, Long> left = new TreeMap<>();
        for (OperatorPolicy policy : policies) {
            long violations =
                    found.counts().getOrDefault(policy.id(), Count.NONE).violations();
            if (policy.restricts() && (violations > 0 || found.unread().isEmpty())) {
                left.put(policy.id(), violations);
            }
        }
        return left;
    }

    /** The lines that a look at the stores is worth. */
    List<String> lines(Collection<OperatorPolicy> policies, Findings found) {
        known.keySet().retainAll(policies);
        List<String> lines = new ArrayList<>();
        Map<String, Long> left = left(policies, found);
        for (OperatorPolicy policy : policies) {
            Count count = found.counts().getOrDefault(policy.id(), Count.NONE);
            Boolean violated = count.violations() > 0;
            if (left.containsKey(policy.id()) && !violated.equals(known.put(policy, violated))) {
                lines.add(count.of(policy.id()) + (violated ? "; the items are migrated now" : ""));
            }
        }
        return lines;
    }
}
