package io.foreshard.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.operations.status.Health;
import io.foreshard.operations.status.JobHealth;
import io.foreshard.operations.status.Status;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.SharedKafka;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/** Answers the queries of {@code status} on a real Kafka, as jobs do that overlap or follow each other. */
class DoubleSubmissionIT {

    private static final String FIRST = "2026-03-01T10:00:00Z";
    private static final String SECOND = "2026-03-01T11:00:00Z";

    private final Resources resources = new Resources();
    private final Servers servers = resources.add(Samples.servers(Samples.document()
            .set("kafka.topicPrefix", SharedKafka.newPrefix())
            .set("kafka.bootstrapServers", List.of(SharedKafka.get().bootstrapServers()))));
    private final KafkaConfiguration kafka = servers.configuration().kafka();
    private final KafkaProducer<byte[], byte[]> producer = resources.add(new KafkaProducer<>(
            ProducerSettings.reliable(kafka.clientProperties(servers.from())),
            new ByteArraySerializer(),
            new ByteArraySerializer()));

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void onlyJobsThatRunAtTheSameTimeAreAWarning() {
        TopicCreation.create(
                servers.admin(),
                Stream.of(Topic.SCHEMAS, Topic.CUSTOMER_QUERIES, Topic.CUSTOMER_REPORTS)
                        .map(topic -> new NewTopic(kafka.name(topic), 1, (short) 1))
                        .toList());

        Status.Part twice = analyzer(List.of(FIRST, SECOND), List.of(SECOND, FIRST));
        assertEquals(Health.WARNING, twice.health());
        assertTrue(twice.text().startsWith("runs twice, submitted at " + FIRST + " and at " + SECOND), twice.text());

        assertEquals(
                Health.OK, analyzer(List.of(FIRST, SECOND), List.of(SECOND)).health(), "a successor repeats an answer");
        assertEquals(
                Health.OK,
                analyzer(List.of(FIRST, FIRST), List.of(FIRST, FIRST)).health(),
                "a job recovers");
    }

    /** Returns the analyzer's row, if these submissions answer the first query and the later ones. */
    private Status.Part analyzer(List<String> atFirst, List<String> later) {
        try (TopicReading queries = new TopicReading(kafka, servers.from(), Topic.CUSTOMER_QUERIES)) {
            queries.seekToEnd();
            JobHealth health = new JobHealth(servers, new JobQueries(servers, Duration.ofSeconds(5)));
            CompletableFuture<List<Status.Part>> rows = CompletableFuture.supplyAsync(
                    health::check, Thread.ofPlatform().daemon()::start);
            AtomicReference<List<String>> answering = new AtomicReference<>(atFirst);
            Consumer<CustomerQuery> jobs = query -> {
                answer(query, ReportingJob.PLANNER, FIRST);
                answering.getAndSet(later).forEach(submitted -> answer(query, ReportingJob.ANALYZER, submitted));
            };
            assertTrue(queries.pollUntil(
                    rows::isDone,
                    Duration.ofMinutes(2),
                    queries.decoding(CustomerQuery.class, jobs, Assertions::fail)));
            assertEquals(Health.OK, rows.join().get(1).health(), "the planner runs once");
            return rows.join().get(0);
        }
    }

    private void answer(CustomerQuery query, ReportingJob job, String submitted) {
        CustomerReport report = CustomerReport.newBuilder()
                .setQueryId(query.getId())
                .setJob(job)
                .setTimestamp(0)
                .setEventTimeNow(0)
                .setSubmittedAt(Instant.parse(submitted).toEpochMilli())
                .build();
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(
                kafka.name(Topic.CUSTOMER_REPORTS),
                RecordCodec.of(CustomerReport.class).encode(report));

        var _ = producer.send(record);
    }
}
