package io.foreshard.cli.policy;

import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "set",
        description = {
            "Puts a policy in force, or replaces the whole policy of this name.",
            "Patterns: * is any text, ? one character, \\ takes the next character literally. The regions and pins of all policies that match an"
                    + " item hold together, and the narrowest gives the other settings. A change is refused if it leaves items without a place, or"
                    + " allows more than the policy that it replaces without --exempt or --exempt-from."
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

    @Option(
            names = "--exempt",
            description = "Lifts what the replaced policy and the present wider ones forbid for these items")
    private boolean exempt;

    @Option(
            names = "--exempt-from",
            split = ",",
            paramLabel = "POLICY",
            description =
                    "Lifts only these policies, which may be set later; the policy's own name stands for the replaced one")
    private List<String> exemptFrom = new ArrayList<>();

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
                name,
                exempt || exemptFrom.contains(name),
                before -> Optional.of(withExemptions(policy, before.toPolicySet())));
        PolicyRecords.Content after = change.after();
        PlacementPolicy published = after.require(name);
        out().println((change.missing().isEmpty() ? "in force: " : "stored, but not confirmed: ")
                + PolicyText.line(published));
        OperatorPolicy now = PoliciesInForce.toPolicy(published);
        after.toPolicySet()
                .widerAndStricterThan(now)
                .filter(wide -> !now.lifts(wide))
                .forEach(wide -> out().println(VisibleText.of(
                        "keeps " + wide.id() + " for " + PolicyText.scope(wide) + ": " + PolicyText.residency(wide))));
        after.exemptions(name).forEach(out()::println);
        return conclude(change);
    }

    /** An exemption names the policies that it lifts, so that one which is set later holds for these items too. */
    private PlacementPolicy withExemptions(PlacementPolicy policy, PolicySet present) {
        Set<String> lifted = new TreeSet<>(exemptFrom);
        if (exempt) {
            present.widerAndStricterThan(PoliciesInForce.toPolicy(policy)).forEach(wide -> lifted.add(wide.id()));
        }
        lifted.remove(name);
        return PlacementPolicy.newBuilder(policy)
                .setExemptFrom(List.copyOf(lifted))
                .setInheritsResidency(regions == null && pin == null && lifted.isEmpty())
                .build();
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
                .setInheritsResidency(regions == null && pin == null && !exempt && exemptFrom.isEmpty())
                .setUpdatedAt(Instant.now().toEpochMilli())
                .build();
    }
}
