package io.foreshard.cli;

import io.foreshard.operations.Operations;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The option of the commands that wait for an answer of the jobs. */
public final class JobTimeout {

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for the jobs' answers; default: ${DEFAULT-VALUE}")
    private long seconds;

    public JobTimeout() {
        this(Duration.ofSeconds(Operations.DEFAULT_JOB_TIMEOUT_SECONDS));
    }

    public JobTimeout(Duration byDefault) {
        seconds = byDefault.toSeconds();
    }

    public Operations open(DeploymentCommand command) {
        Duration timeout = duration(command);
        return Operations.open(command.deployment.configuration(), command.deployment.region(), timeout);
    }

    public Duration duration(DeploymentCommand command) {
        if (seconds < 1 || seconds > Duration.ofMinutes(10).toSeconds()) {
            throw command.wrongUse("--timeout " + seconds + ": expected 1 to 600");
        }
        return Duration.ofSeconds(seconds);
    }
}
