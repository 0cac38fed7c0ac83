package io.foreshard.cli.inspect;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.NeededServers;
import io.foreshard.operations.Servers;
import io.foreshard.operations.TimeText;
import io.foreshard.operations.Words;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What the commands share that print the records of a topic as JSON lines. */
abstract class TopicCommand extends DeploymentCommand {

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

    /** Returns whether an option was given that chooses among the records. */
    final boolean selectsRecords() {
        return follow || limit != null || !since.equals(Instant.EPOCH);
    }

    final void printRecords(Topic topic) {
        try (TopicReading reading = open(topic)) {
            Consumer<ConsumerRecord<byte[], byte[]>> printer = printer(topic, reading);
            if (topic == Topic.MOBILITY_SCORES) {
                ScoreNotes notes = new ScoreNotes(reading.schemas(), err());
                read(reading, notes.before(printer));
                explainIfEmpty(notes, () -> whyEmpty(reading));
            } else {
                read(reading, printer);
            }
        }
    }

    /** Prints the records of the scores that match, or the reason if none does. */
    final void printScores(Predicate<MobilityScore> wanted, String reasonIfEmpty) {
        try (TopicReading reading = open(Topic.MOBILITY_SCORES)) {
            RecordCodec<MobilityScore> codec = RecordCodec.of(MobilityScore.class, reading.schemas());
            ScoreNotes notes = new ScoreNotes(reading.schemas(), err());
            Consumer<ConsumerRecord<byte[], byte[]>> printer = notes.before(printer(Topic.MOBILITY_SCORES, reading));
            Queue<ConsumerRecord<byte[], byte[]>> latest = new ArrayDeque<>();
            Consumer<ConsumerRecord<byte[], byte[]>> onMatch =
                    follow || limit == null ? printer : record -> keepWithinLimit(latest, record);
            readUnlimited(
                    reading,
                    record -> codec.tryDecode(record.value(), record.headers())
                            .ifDecodedOrElse(
                                    score -> {
                                        if (wanted.test(score)) {
                                            onMatch.accept(record);
                                        }
                                    },
                                    rejected -> err().println("unreadable: " + VisibleText.of(rejected.detail()))));
            latest.forEach(printer);
            explainIfEmpty(notes, () -> reasonIfEmpty);
        }
    }

    private void keepWithinLimit(Queue<ConsumerRecord<byte[], byte[]>> latest, ConsumerRecord<byte[], byte[]> record) {
        latest.add(record);
        if (limit != null && latest.size() > limit) {
            latest.remove();
        }
    }

    private TopicReading open(Topic topic) {
        if (limit != null && limit < 1) {
            throw new CommandFailure("--limit " + limit + ": expected at least 1");
        }
        return deployment.reading(topic);
    }

    private Consumer<ConsumerRecord<byte[], byte[]>> printer(Topic topic, TopicReading reading) {
        RecordText text = new RecordText(topic, reading.schemas(), deployment.configuration());
        PrintWriter lines = new PrintWriter(out(), true);
        return record -> lines.println(text.of(record.value(), record.headers()));
    }

    private void explainIfEmpty(ScoreNotes notes, Supplier<String> reason) {
        if (!follow) {
            notes.explainIfEmpty(reason);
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
        if (follow || limit == null) {
            readUnlimited(reading, reader);
        } else {
            latest(reading, since, limit).forEach(reader);
        }
    }

    private void readUnlimited(TopicReading reading, Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        if (follow) {
            reading.follow(() -> {}, reader);
        } else {
            reading.since(since, Long.MAX_VALUE, reader);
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
