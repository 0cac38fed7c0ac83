package io.foreshard.cli.tables;

import io.foreshard.cli.DeploymentCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "adopt",
        description =
                "Declares that the customers of a table group are in one partition now, but for those whose rows are in another. Nothing is copied or stopped.")
public final class AdoptCommand extends DeploymentCommand {

    @Parameters(paramLabel = "GROUP", description = "Name of a table group in the configuration")
    private String group = "";

    @Option(
            names = "--partition",
            required = true,
            paramLabel = "PARTITION",
            description = "Where most customers are, and new ones unless they sign up")
    private String partition = "";

    @Override
    protected int run() {
        new GroupAdoption(deployment, group, out()).adoptAt(partition);
        return 0;
    }
}
