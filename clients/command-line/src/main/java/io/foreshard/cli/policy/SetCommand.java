package io.foreshard.cli.policy;

import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.Region;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "set",
        description = {
            "Puts a policy in force, or replaces the one of this name.",
            "Patterns: * is any text, ? one character, \\ takes the next character literally. Of the policies that match an item"
                    + " the narrowest counts. Without --regions, --pin or --exempt it keeps the regions and the pin of the wider ones."
        })
final class SetCommand extends ChangeCommand {

    @Parameters(paramLabel = "NAME")
    private String name = "";

    @Option(names = "--customers", required = true, paramLabel = "PATTERN", description = "Ids of the customers")
    private String customers = "";

    @Option(names = "--items", paramLabel = "PATTERN", description = "Ids of their items; default: all")
    private String items = "*";

    @Option(
            names = "--regions",
            split = ",",
            paramLabel = "REGION",
            description = "The only regions where the data may be: homes, shadows and caches")
    private @Nullable List<String> regions;

    @Option(names = "--pin", paramLabel = "PARTITION", description = "The only home allowed")
    private @Nullable String pin;

    @Option(names = "--exempt", description = "Lifts the regions and pins of wider policies for these items")
    private boolean exempt;

    @Option(names = "--exclude", description = "The planner neither moves nor prefetches the items")
    private boolean exclude;

    @Option(names = "--threshold", paramLabel = "SCORE", description = "Mobility score from which items move, 0 to 1")
    private @Nullable Double threshold;

    @Option(
            names = "--cooldown",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Minimum time between two moves of an item, as 30m or 1h")
    private @Nullable Duration cooldown;

    /** Durations as in foreshard.yaml. */
    static final class DurationConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            try {
                return DurationText.parse(text);
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw new TypeConversionException("'" + text + "' is no duration; expected for example 30s, 5m or 1h");
            }
        }
    }

    @Override
    protected int run() throws InterruptedException {
        PlacementPolicy policy = toRecord();
        PolicyChecks.violation(policy, deployment.configuration()).ifPresent(violation -> {
            throw wrongUse(violation);
        });
        Change change = change(
                name, before -> Optional.of(exempt ? policy : keepingWiderRegions(policy, before.toPolicySet())));
        PolicyRecords.Content after = change.after();
        PlacementPolicy published = after.require(name);
        out().println((change.missing().isEmpty() ? "in force: " : "stored, but not confirmed: ")
                + PolicyText.line(published));
        OperatorPolicy now = PoliciesInForce.toPolicy(published);
        if (now.inheritsResidency()) {
            warnOfReplacedResidency(change.before().toPolicySet());
            after.toPolicySet()
                    .widerThan(now)
                    .filter(OperatorPolicy::restricts)
                    .forEach(wide -> out().println(VisibleText.of("keeps " + wide.id() + " for customers "
                            + wide.customerPattern() + ": " + PolicyText.residency(wide))));
        }
        after.exemptions(deployment.configuration(), name).forEach(line -> err().println("warning: " + line));
        return conclude(change);
    }

    /** A pin keeps the regions of the wider policy if it lies in them, since it says nothing about caches and shadows. */
    private PlacementPolicy keepingWiderRegions(PlacementPolicy policy, PolicySet others) {
        OperatorPolicy own = PoliciesInForce.toPolicy(policy);
        Optional<Region> pinned =
                own.pinnedPartition().flatMap(deployment.configuration().toTopology()::regionOf);
        if (regions != null || pinned.isEmpty()) {
            return policy;
        }
        return others.covering(own)
                .flatMap(OperatorPolicy::allowedRegions)
                .filter(allowed -> allowed.contains(pinned.get()))
                .map(allowed -> PlacementPolicy.newBuilder(policy)
                        .setAllowedRegions(
                                allowed.stream().map(Region::name).sorted().toList())
                        .build())
                .orElse(policy);
    }

    /** Whoever adds a cooldown to a policy under its own name may not expect that this ends its regions. */
    private void warnOfReplacedResidency(PolicySet before) {
        before.deciding().stream()
                .filter(replaced -> replaced.id().equals(name) && replaced.restricts())
                .forEach(replaced -> err().println(
                                "warning: the policy that this replaces kept its data " + PolicyText.residency(replaced)
                                        + ", which has ended; to keep that, set it again with its --regions or --pin"));
    }

    private PlacementPolicy toRecord() {
        return PlacementPolicy.newBuilder()
                .setId(name)
                .setCustomerPattern(customers)
                .setItemPattern(items)
                .setAllowedRegions(
                        regions == null
                                ? null
                                : regions.stream().distinct().sorted().toList())
                .setPinnedPartition(pin)
                .setExcluded(exclude)
                .setScoreThreshold(threshold)
                .setCooldownMillis(cooldown == null ? null : cooldown.toMillis())
                .setInheritsResidency(regions == null && pin == null && !exempt)
                .setUpdatedAt(Instant.now().toEpochMilli())
                .build();
    }
}
