package io.foreshard.cli.inspect;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Operations;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.operations.status.ServerChecks;
import io.foreshard.schemas.DeadLetter;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Finds out why {@code mobility-scores} is empty. It looks at the topics first, because a job that does not run takes longest to recognize. For one thread. */
record ScoreSurvey(Servers servers) {

    private static final int MAX_DEAD_LETTERS_PER_PARTITION = 100;

    /** Returns the reason in sentences. A failure to find it is only reported, since the scores themselves have been read. */
    String reason() {
        try {
            return hasLog()
                    ? askAnalyzer()
                    : "No log has arrived yet: there is no record in " + String.join(", ", logTopics()) + ".";
        } catch (OperationException | KafkaException e) {
            return "The reason could not be found out: " + Words.sentence(String.valueOf(e.getMessage()));
        }
    }

    private List<String> logTopics() {
        ForeshardConfiguration configuration = servers.configuration();
        return Stream.concat(
                        Stream.of(configuration.kafka().name(Topic.ACCESS_LOGS)),
                        configuration.accessLogs().allTopics().stream())
                .toList();
    }

    /** Records that Kafka has deleted count too, because the analyzer may have read them. */
    private boolean hasLog() {
        ServerChecks checks = new ServerChecks(servers);
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        checks.askKafka(
                        "Describe",
                        () -> servers.admin().describeTopics(logTopics()).allTopicNames())
                .forEach((name, topic) -> topic.partitions()
                        .forEach(part -> ends.put(new TopicPartition(name, part.partition()), OffsetSpec.latest())));
        return checks
                .askKafka("Describe", () -> servers.admin().listOffsets(ends).all())
                .values()
                .stream()
                .anyMatch(end -> end.offset() > 0);
    }

    private String askAnalyzer() {
        JobQueries queries = new JobQueries(servers, Operations.DEFAULT_JOB_TIMEOUT);
        return queries.probeAnalyzer()
                .map(report -> new MissingScores(
                                report, catchUpBound(), servers.configuration().timeScale())
                        .reason(this::latestRejection))
                .orElseGet(() -> "A log has arrived, but the analyzer " + queries.silence()
                        + ". Check in Flink that the job AccessPatternAnalyzer runs.");
    }

    private Duration catchUpBound() {
        return servers.configuration().analyzer().catchUpBound();
    }

    /** The analyzer's report counts only the rejections of the last hour, and has no details. */
    private Optional<DeadLetter> latestRejection() {
        List<String> logs = logTopics();
        AtomicReference<@Nullable DeadLetter> latest = new AtomicReference<>();
        Consumer<DeadLetter> keepLatest = letter -> {
            DeadLetter known = latest.get();
            if (logs.contains(letter.getTopic()) && (known == null || letter.getTimestamp() >= known.getTimestamp())) {
                latest.set(letter);
            }
        };
        servers.scan(
                Topic.DEAD_LETTERS,
                letters -> letters.since(
                        Instant.EPOCH,
                        MAX_DEAD_LETTERS_PER_PARTITION,
                        letters.decoding(DeadLetter.class, keepLatest, unreadable -> {})));
        return Optional.ofNullable(latest.get());
    }
}
