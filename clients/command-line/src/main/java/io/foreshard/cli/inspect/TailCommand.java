package io.foreshard.cli.inspect;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.operations.TimeText;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.schemas.codec.Topic;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "tail",
        aliases = "scores",
        description = "Prints the records of a topic as JSON lines; as 'scores', those of mobility-scores.")
public final class TailCommand extends DeploymentCommand {

    @Parameters(arity = "0..1", paramLabel = "TOPIC", defaultValue = "mobility-scores")
    private String topicName = "mobility-scores";

    @Option(
            names = "--follow",
            description = "Only new records, until stopped with Ctrl-C; without it, all existing ones")
    private boolean follow;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Only records written since then (UTC): " + TimeText.FORMS,
            converter = Since.class)
    private Instant since = Instant.EPOCH;

    @Option(names = "--limit", paramLabel = "N", description = "Only the latest N records")
    private @Nullable Integer limit;

    @Override
    protected int run() {
        if (limit != null && limit < 1) {
            throw new CommandFailure("--limit " + limit + ": expected at least 1");
        }
        KafkaConfiguration kafka = deployment.configuration().kafka();
        Topic topic = Topic.ofTopicName(topicName)
                .orElseThrow(() -> new CommandFailure("no topic '" + topicName + "'; expected one of "
                        + Arrays.stream(Topic.values()).map(Topic::topicName).toList()));
        try (TopicReading reading = deployment.reading(topic)) {
            RecordText text = new RecordText(topic, reading.schemas(), kafka);
            PrintWriter lines = new PrintWriter(out(), true);
            read(reading, record -> lines.println(text.of(record.value())));
        }
        return 0;
    }

    private void read(TopicReading reading, Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        if (follow) {
            reading.follow(() -> {}, reader);
        } else if (limit == null) {
            reading.since(since, Long.MAX_VALUE, reader);
        } else {
            latest(reading, limit).forEach(reader);
        }
    }

    /** The latest records of all Kafka partitions together, by their time. */
    private List<ConsumerRecord<byte[], byte[]>> latest(TopicReading reading, int count) {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        reading.since(since, count, records::add);
        records.sort(Comparator.comparingLong(ConsumerRecord::timestamp));
        return records.subList(Math.max(0, records.size() - count), records.size());
    }
}
