package io.foreshard.cli.moves;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.operations.Operations;
import io.foreshard.runtime.VisibleText;

/** A command that takes one of the actions of {@link Operations}, and prints one line about it. */
abstract class ActionCommand extends DeploymentCommand {

    /** Takes the action, and returns the line to print. */
    abstract String run(Operations operations);

    @Override
    protected final int run() {
        try (Operations operations = deployment.operations()) {
            out().println(VisibleText.of(run(operations)));
            return 0;
        }
    }
}
