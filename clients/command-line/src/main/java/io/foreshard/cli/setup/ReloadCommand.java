package io.foreshard.cli.setup;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.cli.Publication;
import io.foreshard.configuration.LiveParameters;
import io.foreshard.schemas.AnalyzerParameters;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "reload",
        description = {
            "Sends the running analyzer the configured round trips, time zones, partitions,"
                    + " readWeight, writeWeight and demandFloor.",
            "It applies, also after restarts, until the next reload or --end."
        })
public final class ReloadCommand extends DeploymentCommand {

    @Option(names = "--end", description = "The analyzer returns to what it was started with")
    private boolean end;

    @Override
    protected int run() {
        AnalyzerParameters parameters = AnalyzerParameters.newBuilder(
                        LiveParameters.of(deployment.configuration()).toRecord(Instant.now()))
                .setEnded(end)
                .build();
        byte[] key = RecordKeys.of(parameters);
        Publication.send(deployment, Topic.ANALYZER_PARAMETERS, key, AnalyzerParameters.class, List.of(parameters));
        out().println(end ? "the analyzer returns to what it was started with" : "sent to the analyzer: " + parameters);
        return 0;
    }
}
