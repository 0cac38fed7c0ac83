package io.foreshard.cli.policy;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.operations.actions.PolicyConfirmation;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Changes a policy, and waits until every process obeys the change. */
@Command(
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Every executor, sidecar, table group and snapshot in a store has the change.",
            "1:An error, or the change was refused.",
            "2:Wrong use.",
            "3:The change is stored, but those that are named have not confirmed it."
        })
abstract class ChangeCommand extends DeploymentCommand {

    private static final int UNCONFIRMED = 3;
    private static final int MAX_TIMEOUT_SECONDS = 3_600;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for the processes; default: ${DEFAULT-VALUE}")
    private long timeoutSeconds = 30;

    /** @param missing a line for each process, fence or snapshot that has not confirmed the change */
    record Change(PolicyRecords.Content after, List<String> missing) {}

    /**
     * @param mayLoosen whether a new policy may allow more than the one that it replaces
     * @param replacement gets the present policies, and returns the new one of this name, or empty to remove it
     */
    final Change change(
            String name, boolean mayLoosen, Function<PolicyRecords.Content, Optional<PlacementPolicy>> replacement)
            throws InterruptedException {
        if (timeoutSeconds < 0 || timeoutSeconds > MAX_TIMEOUT_SECONDS) {
            throw wrongUse("--timeout " + timeoutSeconds + ": expected 0 to " + MAX_TIMEOUT_SECONDS);
        }
        try (Servers servers = deployment.servers().toleratingMissingSteps()) {
            KnownPolicies policies = new KnownPolicies(servers);
            PolicyConfirmation confirmation = new PolicyConfirmation(servers);
            Map<String, Optional<PlacementPolicy>> decided = new HashMap<>();
            long revision = policies.change(before -> {
                Optional<PlacementPolicy> policy = replacement.apply(new PolicyRecords.Content(before));
                new ChangeReview(before, name, policy.orElse(null), new AllowedHomes(servers.topology()))
                        .refusal(mayLoosen, confirmation.processesOfEarlierRelease())
                        .ifPresent(why -> {
                            throw new CommandFailure("nothing was changed: " + VisibleText.of(why));
                        });
                new PolicyRecords(deployment).requireCompaction();
                decided.put(name, policy);
                return decided;
            });
            List<String> missing = confirmation.await(revision, Duration.ofSeconds(timeoutSeconds));
            PolicyRecords.Content after = new PolicyRecords.Content(policies.read());
            PlacementPolicy policy =
                    decided.getOrDefault(name, Optional.empty()).orElse(null);
            if (!demands(policy).equals(demands(after.byId().get(name)))) {
                throw new CommandFailure("policy '" + name + "' was changed again by somebody else");
            }
            return new Change(after, missing);
        }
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
