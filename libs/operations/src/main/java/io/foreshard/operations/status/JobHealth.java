package io.foreshard.operations.status;

import static java.util.Objects.requireNonNullElse;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.operations.kafka.Offsets;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the jobs run, by a query that they have to answer, and how far they are behind, by the offsets of their latest checkpoints. The watermark
 * would not do for that, because it also stays behind while no access comes. Thread-safe.
 */
public final class JobHealth {

    /** A job may be behind by this much, and by two intervals of its checkpoints. */
    private static final Duration TOLERATED_LAG = Duration.ofMinutes(5);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(100);

    private final Servers servers;
    private final JobQueries queries;
    private @Nullable KafkaConsumer<byte[], byte[]> consumer;

    /** @param age of the oldest record that the job has not checkpointed yet */
    public record Lag(long records, Duration age) {}

    public JobHealth(Servers servers, JobQueries queries) {
        this.servers = servers;
        this.queries = queries;
    }

    /** Returns the rows of the jobs, and those of the access logs, whose figures come with the analyzer's answer. */
    public synchronized List<Status.Part> check() {
        List<CustomerReport> all = queries.probeAllSubmissions();
        Map<ReportingJob, CustomerReport> replies = JobQueries.byKind(all);
        List<Status.Part> parts = new ArrayList<>();
        for (ReportingJob job : JobQueries.JOBS) {
            CustomerReport reply = replies.get(job);
            Status.Part part = warnIfRunsTwice(judge(job, reply != null, lagOf(job)), job, all);
            parts.add(job == ReportingJob.PLANNER && reply != null ? withMode(part, reply) : part);
        }
        CustomerReport analyzer = replies.get(ReportingJob.ANALYZER);
        parts.addAll(LogHealth.judge(servers.configuration(), analyzer));
        return parts;
    }

    private static Status.Part warnIfRunsTwice(Status.Part part, ReportingJob job, List<CustomerReport> replies) {
        List<String> submissions = replies.stream()
                .filter(reply -> reply.getJob() == job)
                .map(reply -> reply.getSubmittedAt() == null
                        ? "at an unknown time"
                        : "at " + Words.time(Instant.ofEpochMilli(reply.getSubmittedAt())))
                .sorted()
                .toList();
        if (submissions.size() < 2) {
            return part;
        }
        String text = "runs " + (submissions.size() == 2 ? "twice" : submissions.size() + " times") + ", submitted "
                + String.join(" and ", submissions) + ", so cancel all but one in Flink; " + part.text();
        return new Status.Part(part.kind(), part.name(), Health.WARNING, text, part.lagSeconds(), null);
    }

    /** The mode comes from the planner's own reply, since the file may have changed after its start. */
    private static Status.Part withMode(Status.Part planner, CustomerReport reply) {
        String mode = reply.getOptions().get("planner.mode");
        String text = "its mode is " + requireNonNullElse(mode, "not known")
                + ("advise".equals(mode) ? ", so it moves nothing" : "");
        return new Status.Part(
                planner.kind(),
                planner.name(),
                planner.health(),
                planner.text() + "; " + text,
                planner.lagSeconds(),
                null,
                mode);
    }

    public Status.Part judge(ReportingJob job, boolean answers, Optional<Lag> lag) {
        ForeshardConfiguration configuration = servers.configuration();
        Duration checkpoints = job == ReportingJob.ANALYZER
                ? configuration.analyzer().checkpointInterval()
                : configuration.planner().checkpointInterval();
        boolean behind = lag.filter(known -> known.age().compareTo(TOLERATED_LAG.plus(checkpoints.multipliedBy(2))) > 0)
                .isPresent();
        // A silent job whose checkpoints keep up may only be slow.
        Health ifSilent = behind || lag.isEmpty() ? Health.FAILED : Health.UNKNOWN;
        Health ifAnswering = behind ? Health.WARNING : Health.OK;
        Health health = answers ? ifAnswering : ifSilent;
        String progress = lag.map(known -> known.records() == 0
                        ? "it has read all its input"
                        : "its latest checkpoint is " + Words.duration(known.age()) + " and "
                                + Words.count(known.records(), "record") + " behind its input")
                .orElse("it has completed no checkpoint yet");
        return new Status.Part(
                Status.Kind.JOB,
                JobQueries.nameOf(job),
                health,
                (answers ? "answers" : queries.silence()) + "; " + progress,
                lag.map(known -> known.age().toSeconds()).orElse(null),
                null);
    }

    private Optional<Lag> lagOf(ReportingJob job) {
        KafkaConfiguration kafka = servers.configuration().kafka();
        Set<String> topics = new HashSet<>(servers.configuration().accessLogs().allTopics());
        Arrays.stream(Topic.values()).map(kafka::name).forEach(topics::add);
        topics.remove(kafka.name(Topic.CUSTOMER_QUERIES)); // the probe itself is no backlog
        Map<TopicPartition, Long> committed = new HashMap<>();
        JobTraces.committedOffsets(servers, job).forEach((partition, offset) -> {
            if (offset != null && topics.contains(partition.topic())) {
                committed.put(partition, offset.offset());
            }
        });
        if (committed.isEmpty()) {
            return Optional.empty();
        }
        KafkaConsumer<byte[], byte[]> reader = consumer();
        reader.assign(committed.keySet());
        Offsets.Range unread = new Offsets(committed).until(new Offsets(reader.endOffsets(committed.keySet())));
        return Optional.of(oldest(reader, unread)
                .map(time -> new Lag(unread.size(), Duration.ofMillis(Math.max(0, System.currentTimeMillis() - time))))
                .orElse(new Lag(0, Duration.ZERO)));
    }

    /** Returns the earliest time among the first records of each partition. A range that holds only markers of transactions has none. */
    private static Optional<Long> oldest(KafkaConsumer<byte[], byte[]> reader, Offsets.Range range) {
        Set<TopicPartition> unread = new HashSet<>(range.nonEmpty());
        reader.assign(unread);
        reader.resume(unread);
        unread.forEach(partition -> reader.seek(partition, range.from().of(partition)));
        List<Long> times = new ArrayList<>();
        long deadline = System.nanoTime() + READ_TIMEOUT.toNanos();
        while (!unread.isEmpty() && System.nanoTime() - deadline < 0) {
            ConsumerRecords<byte[], byte[]> records = reader.poll(POLL);
            for (TopicPartition partition : List.copyOf(unread)) {
                Optional<Long> first =
                        records.records(partition).stream().findFirst().map(ConsumerRecord::timestamp);
                first.ifPresent(times::add);
                if (first.isPresent()
                        || reader.position(partition) >= range.to().of(partition)) {
                    unread.remove(partition);
                    reader.pause(List.of(partition));
                }
            }
        }
        if (!unread.isEmpty()) {
            throw OperationException.unavailable("Kafka did not show in time how far the jobs are behind", null);
        }
        return times.stream().min(Comparator.naturalOrder());
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        if (consumer == null) {
            Map<String, Object> properties =
                    TopicReading.properties(servers.configuration().kafka(), servers.from());
            properties.put("max.partition.fetch.bytes", 16 * 1024); // one record of each partition is enough
            consumer = servers.keep(
                    new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
        }
        return consumer;
    }
}
