package io.foreshard.cli.policy;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.core.policy.ResidencyConflicts;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.operations.actions.NarrowestRule;
import io.foreshard.schemas.PlacementPolicy;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the change of one policy with the policies in force, and says why it must not be made. It asks no server. */
final class ChangeReview {

    private final String name;
    private final AllowedHomes homes;
    private final Map<String, PlacementPolicy> records;
    private final PolicySet policies;
    private final @Nullable OperatorPolicy replaced;
    private final @Nullable OperatorPolicy next;

    /** @param policy absent for a removal */
    ChangeReview(KnownPolicies.Content before, String name, @Nullable PlacementPolicy policy, AllowedHomes homes) {
        this.name = name;
        this.homes = homes;
        this.records = new TreeMap<>(before.byId());
        this.policies = before.toPolicySet();
        this.replaced = policies.named(name).orElse(null);
        this.next = policy == null ? null : PoliciesInForce.toPolicy(policy);
        records.compute(name, (key, earlier) -> policy);
        if (next == null) {
            policies.remove(name);
        } else {
            policies.put(next);
        }
    }

    /**
     * A removal needs no consent, since it names the policy and does nothing else.
     *
     * @param mayLoosen whether the operator lets the policy allow more than the one that it replaces
     * @param earlierProcesses those of release 0.6
     */
    Optional<String> refusal(boolean mayLoosen, List<String> earlierProcesses) {
        return loosening()
                .filter(why -> !mayLoosen)
                .or(this::circle)
                .or(this::conflict)
                .or(() -> earlierProcesses.isEmpty() ? Optional.empty() : misreading(earlierProcesses));
    }

    private Optional<String> loosening() {
        if (replaced == null || next == null) {
            return Optional.empty();
        }
        boolean dropsItems = !next.covers(replaced);
        String present;
        if (replaced.restricts() && (dropsItems || next.allowsMoreThan(replaced))) {
            present = describe(replaced);
        } else if (replaced.excluded() && (dropsItems || !next.excluded())) {
            present = name + " (" + PolicyText.scope(replaced) + ": neither moved nor prefetched)";
        } else {
            return Optional.empty();
        }
        return Optional.of("this would allow what policy " + present + " forbids. To keep that, repeat its "
                + (dropsItems ? "--customers and --items" : "--regions, --pin or --exclude")
                + ". To loosen it, add --exempt-from " + name + ", or --exempt, which also lifts wider policies");
    }

    /** Policies that lift each other would leave their common items without any residency. */
    private Optional<String> circle() {
        return Stream.ofNullable(next)
                .flatMap(policy -> policy.exemptFrom().stream().sorted())
                .filter(lifted -> leadsBack(lifted, new HashSet<>()))
                .findFirst()
                .map(lifted -> "policy " + lifted + " is exempt from " + name
                        + " already, so neither would hold; set it without that exemption first");
    }

    private boolean leadsBack(String from, Set<String> visited) {
        return from.equals(name)
                || (visited.add(from)
                        && policies.named(from).stream()
                                .flatMap(policy -> policy.exemptFrom().stream())
                                .anyMatch(lifted -> leadsBack(lifted, visited)));
    }

    /** Only the new residency or an exemption that ends can cause a conflict. One that a program has published does not block other changes. */
    private Optional<String> conflict() {
        ResidencyConflicts conflicts = new ResidencyConflicts(policies, homes);
        Stream<List<OperatorPolicy>> ofResidency = Stream.ofNullable(next)
                .filter(OperatorPolicy::restricts)
                .flatMap(policy -> conflicts.within(policy).filter(group -> group.contains(policy)));
        Stream<List<OperatorPolicy>> ofExemption = Stream.ofNullable(replaced)
                .filter(policy -> !policy.exemptFrom().isEmpty())
                .flatMap(policy ->
                        conflicts.within(policy).filter(group -> group.stream().anyMatch(policy::lifts)));
        return Stream.concat(ofResidency, ofExemption).findFirst().map(this::describeConflict);
    }

    private String describeConflict(List<OperatorPolicy> group) {
        List<String> others = group.stream()
                .map(OperatorPolicy::id)
                .filter(id -> !id.equals(name))
                .toList();
        String remedy = others.size() == group.size()
                ? "They rely on an exemption of " + name + ", so first set one of them with --exempt-from the other"
                : "To let " + name + " prevail, add --exempt if it is the narrower, or else --exempt-from "
                        + String.join(",", others) + ". To let another prevail, first set that one with --exempt-from "
                        + name;
        return "the policies " + group.stream().map(ChangeReview::describe).collect(Collectors.joining(" and "))
                + " would leave their common items without a place. " + remedy;
    }

    private Optional<String> misreading(List<String> earlierProcesses) {
        return NarrowestRule.overruled(records.values()).entrySet().stream()
                .flatMap(narrow -> narrow.getValue().stream()
                        .filter(wide -> narrow.getKey().equals(name) || wide.equals(name))
                        .map(wide -> "release 0.6 would let policy " + narrow.getKey() + " lift policy " + wide))
                .findFirst()
                .map(what -> what + ", and " + String.join(", ", earlierProcesses)
                        + " may still run it. Finish the upgrade first, or give the narrower policy only places that the wider one allows."
                        + " For a sidecar that has ended, run foreshard policy forget HOST");
    }

    private static String describe(OperatorPolicy policy) {
        return policy.id() + " (" + PolicyText.scope(policy) + ": " + PolicyText.residency(policy) + ")";
    }
}
