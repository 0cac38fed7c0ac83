package io.foreshard.cli;

import picocli.CommandLine.Command;

@Command(name = "check", description = "Checks every server and creates nothing.")
final class CheckCommand extends DeploymentCommand {

    @Override
    protected int run() {
        return new Checkup(deployment, out(), false).run();
    }
}
