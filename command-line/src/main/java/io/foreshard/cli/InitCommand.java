package io.foreshard.cli;

import picocli.CommandLine.Command;

@Command(name = "init", description = "Creates topics, the default rule and every store, and checks every server.")
final class InitCommand extends DeploymentCommand {

    @Override
    protected int run() {
        return new Checkup(deployment, out(), true).run();
    }
}
