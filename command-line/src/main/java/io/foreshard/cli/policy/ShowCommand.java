package io.foreshard.cli.policy;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "show", description = "Shows one policy.")
final class ShowCommand extends DeploymentCommand {

    @Parameters(paramLabel = "NAME")
    private String name = "";

    @Option(names = "--json", description = "As a JSON object")
    private boolean json;

    @Override
    protected int run() {
        PlacementPolicy policy = new PolicyRecords(deployment).read().require(name);
        if (json) {
            out().println(PolicyText.json(policy).toPrettyString());
        } else {
            out().println(PolicyText.line(policy));
            out().println("set at " + Instant.ofEpochMilli(policy.getUpdatedAt()));
        }
        return 0;
    }
}
