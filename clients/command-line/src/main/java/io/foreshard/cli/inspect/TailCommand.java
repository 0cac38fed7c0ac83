package io.foreshard.cli.inspect;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.configuration.NeededServers;
import io.foreshard.operations.Servers;
import io.foreshard.operations.TimeText;
import io.foreshard.operations.Words;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.schemas.codec.Topic;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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
    protected NeededServers neededServers() {
        return NeededServers.KAFKA;
    }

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
            Consumer<ConsumerRecord<byte[], byte[]>> printer =
                    record -> lines.println(text.of(record.value(), record.headers()));
            if (topic == Topic.MOBILITY_SCORES) {
                readScores(reading, printer);
            } else {
                read(reading, printer);
            }
        }
        return 0;
    }

    private void readScores(TopicReading reading, Consumer<ConsumerRecord<byte[], byte[]>> printer) {
        ScoreNotes notes = new ScoreNotes(reading.schemas(), err());
        read(reading, record -> {
            notes.see(record);
            printer.accept(record);
        });
        if (!follow) {
            notes.explainIfEmpty(() -> whyEmpty(reading));
        }
    }

    private String whyEmpty(TopicReading reading) {
        Optional<Instant> written = latest(reading, Instant.EPOCH, 1).stream()
                .map(record -> Instant.ofEpochMilli(record.timestamp()))
                .findFirst();
        if (written.isEmpty()) {
            try (Servers servers = deployment.servers()) {
                return new ScoreSurvey(servers).reason();
            }
        }
        return written.get().isBefore(since)
                ? "None matches --since " + Words.time(since) + ": the latest was written at "
                        + Words.time(written.get(), Instant.now()) + "."
                : "The first ones have only just arrived, so run the command again.";
    }

    private void read(TopicReading reading, Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        if (follow) {
            reading.follow(() -> {}, reader);
        } else if (limit == null) {
            reading.since(since, Long.MAX_VALUE, reader);
        } else {
            latest(reading, since, limit).forEach(reader);
        }
    }

    /** The latest records of all Kafka partitions together, by their time. */
    private static List<ConsumerRecord<byte[], byte[]>> latest(TopicReading reading, Instant since, int count) {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        // The limit counts offsets, and the marker of a transaction may follow each record.
        reading.since(since, 2L * count, records::add);
        records.sort(Comparator.comparingLong(ConsumerRecord::timestamp));
        return records.subList(Math.max(0, records.size() - count), records.size());
    }
}
