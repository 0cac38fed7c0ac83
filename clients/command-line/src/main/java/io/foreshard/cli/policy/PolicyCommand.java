package io.foreshard.cli.policy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.CommandGroup;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.PolicyConfirmation;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "policy",
        description = "Sets and shows where the data of customers may be.",
        subcommands = {
            SetCommand.class,
            PolicyCommand.ListAll.class,
            PolicyCommand.Show.class,
            PolicyCommand.Remove.class,
            PolicyCommand.Forget.class,
            TestCommand.class,
            ViolationsCommand.class
        })
public final class PolicyCommand extends CommandGroup {

    @Command(name = "list", description = "Shows all policies in force, and which of them exempt items from others.")
    static final class ListAll extends DeploymentCommand {

        @Option(names = "--json", description = "As a JSON array")
        private boolean json;

        @Override
        protected int run() {
            PolicyRecords.Content content = new PolicyRecords(deployment).read();
            if (json) {
                ArrayNode all = PolicyText.JSON.createArrayNode();
                content.byId().values().forEach(policy -> all.add(PolicyText.json(policy)));
                out().println(all.toPrettyString());
            } else if (content.byId().isEmpty()) {
                out().println(content.known().doubts().isEmpty() ? "no policy is in force" : "no policy is known");
            } else {
                content.byId().values().forEach(policy -> out().println(PolicyText.line(policy)));
                content.exemptions("").forEach(out()::println);
            }
            content.known().unreadable().forEach(err()::println);
            content.known().doubts().forEach(err()::println);
            return content.known().doubts().isEmpty() ? 0 : 1;
        }
    }

    @Command(name = "show", description = "Shows one policy.")
    static final class Show extends DeploymentCommand {

        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Option(names = "--json", description = "As a JSON object")
        private boolean json;

        @Override
        protected int run() {
            PolicyRecords.Content content = new PolicyRecords(deployment).read();
            PlacementPolicy policy = content.require(name);
            content.known().doubts().forEach(err()::println);
            if (json) {
                out().println(PolicyText.json(policy).toPrettyString());
            } else {
                out().println(PolicyText.line(policy));
                out().println("set at " + Instant.ofEpochMilli(policy.getUpdatedAt()));
            }
            return 0;
        }
    }

    @Command(
            name = "remove",
            description =
                    "Ends a policy, and with it its residency. Data that it has moved stays where it is until the planner moves it.")
    static final class Remove extends ChangeCommand {

        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Override
        protected int run() throws InterruptedException {
            Change change = change(name, false, before -> {
                // Only foreshard init knows the names of lost policies, and fails until each is set or removed.
                if (!before.known().lacksStep()) {
                    var _ = before.require(name);
                }
                return Optional.empty();
            });
            out().println((change.missing().isEmpty() ? "removed: " : "removed, but not confirmed: ")
                    + VisibleText.of(name));
            return conclude(change);
        }
    }

    @Command(
            name = "forget",
            description =
                    "Stops waiting for the sidecars of a host that have ended without signing off, or for a partition whose server has stopped. One that still runs counts again when it is back.")
    static final class Forget extends DeploymentCommand {

        @Parameters(paramLabel = "HOST", description = "A host or a partition, as policy set names it")
        private String host = "";

        @Override
        protected int run() {
            try (Servers servers = deployment.servers()) {
                List<String> forgotten = new PolicyConfirmation(servers).forget(host);
                if (forgotten.isEmpty()) {
                    throw new CommandFailure("no sidecar on '" + host
                            + "' has lost contact with etcd, and no such partition holds a change back");
                }
                forgotten.forEach(sidecar -> out().println("forgotten: " + VisibleText.of(sidecar)));
            }
            return 0;
        }
    }
}
