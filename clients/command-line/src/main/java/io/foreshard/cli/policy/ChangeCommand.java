package io.foreshard.cli.policy;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.operations.actions.PolicyConfirmation;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Changes a policy, and waits until every process obeys the change. */
@Command(
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Every executor, sidecar and table group obeys the change, unless a warning names a store.",
            "1:An error.",
            "2:Wrong use.",
            "3:The change is stored, but those that are named have not confirmed it."
        })
abstract class ChangeCommand extends DeploymentCommand {

    private static final int UNCONFIRMED = 3;
    private static final int MAX_TIMEOUT_SECONDS = 3_600;

    /** This is enough for a store that works, even if a sidecar has just borrowed its snapshot. */
    private static final Duration SNAPSHOTS_TIMEOUT = Duration.ofSeconds(15);

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for the processes; default: ${DEFAULT-VALUE}")
    private long timeoutSeconds = 30;

    @Option(
            names = "--strict",
            description =
                    "Exit with 3 instead of warning if a store keeps earlier policies for sidecars that start during an outage.")
    private boolean strict;

    /** @param missing a line for each process or fence that has not confirmed the change */
    record Change(PolicyRecords.Content before, PolicyRecords.Content after, List<String> missing) {}

    /** @param replacement gets the present policies, and returns the new one of this name, or empty to remove it */
    final Change change(String name, Function<PolicyRecords.Content, Optional<PlacementPolicy>> replacement)
            throws InterruptedException {
        if (timeoutSeconds < 0 || timeoutSeconds > MAX_TIMEOUT_SECONDS) {
            throw wrongUse("--timeout " + timeoutSeconds + ": expected 0 to " + MAX_TIMEOUT_SECONDS);
        }
        try (Servers servers = deployment.servers().toleratingMissingSteps()) {
            KnownPolicies policies = new KnownPolicies(servers);
            PolicyRecords.Content before = new PolicyRecords.Content(policies.read());
            if (!before.known().unread().isEmpty()) {
                throw new CommandFailure("nothing was changed: "
                        + String.join("; ", before.known().unread()));
            }
            PlacementPolicy policy = replacement.apply(before).orElse(null);
            new PolicyRecords(deployment).requireCompaction();
            long revision = policies.change(name, policy);
            List<String> missing = awaitConfirmation(servers, revision);
            PolicyRecords.Content after = new PolicyRecords.Content(policies.read());
            if (!demands(policy).equals(demands(after.byId().get(name)))) {
                throw new CommandFailure("policy '" + name + "' was changed again by somebody else");
            }
            return new Change(before, after, missing);
        }
    }

    private List<String> awaitConfirmation(Servers servers, long revision) throws InterruptedException {
        Duration timeout = Duration.ofSeconds(timeoutSeconds);
        PolicyConfirmation.Unconfirmed left =
                new PolicyConfirmation(servers).await(revision, timeout, strict ? timeout : SNAPSHOTS_TIMEOUT);
        if (strict) {
            return Stream.concat(left.processes().stream(), left.snapshots().stream())
                    .toList();
        }
        left.snapshots()
                .forEach(line -> err().println(
                                "warning: a sidecar that was started without etcd and Kafka may go by earlier policies: "
                                        + VisibleText.of(line)));
        return left.processes();
    }

    private static Optional<OperatorPolicy> demands(@Nullable PlacementPolicy policy) {
        return Optional.ofNullable(policy).map(PoliciesInForce::toPolicy);
    }

    /** Prints who is missing, and returns the exit code. */
    final int conclude(Change change) {
        change.missing().forEach(line -> out().println("missing: " + VisibleText.of(line)));
        return change.missing().isEmpty() ? 0 : UNCONFIRMED;
    }
}
