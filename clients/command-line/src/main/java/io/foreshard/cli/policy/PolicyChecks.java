package io.foreshard.cli.policy;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.schemas.PlacementPolicy;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds in a policy what cannot be meant: processes would accept it, and it would do nothing or too much. */
final class PolicyChecks {

    private PolicyChecks() {}

    /** What is wrong first, in words for the operator, or empty. */
    static Optional<String> violation(PlacementPolicy policy, ForeshardConfiguration configuration) {
        return Stream.of(
                        name(policy.getId()),
                        pattern("--customers", policy.getCustomerPattern(), true),
                        pattern("--items", policy.getItemPattern(), false),
                        demand(policy),
                        regions(policy.getAllowedRegions(), configuration),
                        pin(policy, configuration),
                        threshold(policy.getScoreThreshold()))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> name(String name) {
        return name.isBlank() || name.chars().anyMatch(Character::isISOControl)
                ? Optional.of("the name of a policy is empty or has control characters")
                : Optional.empty();
    }

    private static Optional<String> pattern(String option, String pattern, boolean customers) {
        if (pattern.isEmpty()) {
            return Optional.of(option + " is empty and matches no id; * matches all");
        }
        if (customers && pattern.indexOf(':') >= 0) {
            return Optional.of(option + " '" + pattern
                    + "' matches nothing: ids of customers have no colon; ids of items" + " go to --items");
        }
        Glob glob = new Glob(pattern);
        return glob.literals() >= ItemId.MAX_BYTES - 1
                ? Optional.of(option + " is longer than any id: an item has at most " + ItemId.MAX_BYTES + " bytes")
                : glob.mistake().map(why -> option + " '" + pattern + "': " + why);
    }

    private static Optional<String> demand(PlacementPolicy policy) {
        boolean demands = !policy.getInheritsResidency()
                || policy.getExcluded()
                || Stream.of(
                                policy.getAllowedRegions(),
                                policy.getPinnedPartition(),
                                policy.getScoreThreshold(),
                                policy.getCooldownMillis())
                        .anyMatch(Objects::nonNull);
        return demands
                ? Optional.empty()
                : Optional.of("the policy demands nothing; add --regions, --pin, --exclude, --threshold or --cooldown."
                        + " To free items from a wider policy, add --exempt");
    }

    private static Optional<String> regions(List<String> regions, ForeshardConfiguration configuration) {
        if (regions == null) {
            return Optional.empty();
        }
        List<String> known = configuration.regions().stream().map(Region::name).toList();
        Optional<String> unknown =
                regions.stream().filter(region -> !known.contains(region)).findFirst();
        if (unknown.isPresent()) {
            return Optional.of("region '" + unknown.get() + "' is not in the configuration, which has " + known);
        }
        boolean hasPartition = configuration.partitions().values().stream()
                .anyMatch(partition -> regions.contains(partition.region().name()));
        return hasPartition
                ? Optional.empty()
                : Optional.of("no partition lies in " + regions + ": nothing could be stored");
    }

    private static Optional<String> pin(PlacementPolicy policy, ForeshardConfiguration configuration) {
        String pin = policy.getPinnedPartition();
        if (pin == null) {
            return Optional.empty();
        }
        Optional<PartitionConfiguration> partition = configuration.partitions().values().stream()
                .filter(known -> known.id().name().equals(pin))
                .findFirst();
        if (partition.isEmpty()) {
            return Optional.of("partition '" + pin + "' is not in the configuration, which has "
                    + configuration.partitions().keySet());
        }
        String region = partition.get().region().name();
        List<String> allowed = policy.getAllowedRegions();
        return allowed == null || allowed.contains(region)
                ? Optional.empty()
                : Optional.of("--pin " + pin + " lies in " + region + ", which --regions does not allow");
    }

    private static Optional<String> threshold(Double threshold) {
        return threshold == null || (threshold >= 0 && threshold <= 1)
                ? Optional.empty()
                : Optional.of("--threshold " + threshold + ": expected 0 to 1");
    }
}
