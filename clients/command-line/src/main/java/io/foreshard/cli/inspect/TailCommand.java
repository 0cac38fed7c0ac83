package io.foreshard.cli.inspect;

import io.foreshard.cli.CommandFailure;
import io.foreshard.schemas.codec.Topic;
import java.util.Arrays;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "tail", description = "Prints the records of a topic as JSON lines.")
public final class TailCommand extends TopicCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "TOPIC",
            defaultValue = "mobility-scores",
            description = "Default: mobility-scores")
    private String topicName = "mobility-scores";

    @Override
    protected int run() {
        printRecords(Topic.ofTopicName(topicName)
                .orElseThrow(() -> new CommandFailure("no topic '" + topicName + "'; expected one of "
                        + Arrays.stream(Topic.values()).map(Topic::topicName).toList())));
        return 0;
    }
}
