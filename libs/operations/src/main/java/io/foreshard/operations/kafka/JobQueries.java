package io.foreshard.operations.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.StartOptions;
import io.foreshard.operations.Servers;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Asks both jobs what they know about a customer. They answer from their keyed state, so the time does not depend on the number of customers. Thread-safe.
 *
 * @param timeout how long it waits for the answers
 */
public record JobQueries(Servers servers, Duration timeout) {

    public static final List<ReportingJob> JOBS = List.of(ReportingJob.ANALYZER, ReportingJob.PLANNER);

    /** Any id will do, because the jobs also answer for a customer that they do not know. */
    private static final String PROBE = "foreshard-status";

    /** @param options what the job runs with; empty if it is of release 0.4 or earlier */
    public record JobReply(CustomerReport report, Optional<StartOptions> options) {}

    public static String nameOf(ReportingJob job) {
        return job.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the reports of the jobs that have answered in time. */
    public Map<ReportingJob, CustomerReport> ask(String customer, @Nullable String item) {
        return send(QueryKind.EXPLAIN, customer, item, JOBS);
    }

    /** Returns the analyzer's report if it comes in time, and does not wait for a planner. */
    public Optional<CustomerReport> probeAnalyzer() {
        return Optional.ofNullable(send(QueryKind.EXPLAIN, PROBE, null, List.of(ReportingJob.ANALYZER))
                .get(ReportingJob.ANALYZER));
    }

    /** Has both jobs forget the customer, and returns the reports of those that have answered in time. The others do it when they read the query. */
    public Map<ReportingJob, CustomerReport> erase(String customer) {
        return send(QueryKind.ERASE, customer, null, JOBS);
    }

    /** Asks only to learn which jobs run, and with which options. */
    public Map<ReportingJob, JobReply> probe() {
        return exchange(query(QueryKind.EXPLAIN, PROBE, null), JOBS);
    }

    private Map<ReportingJob, CustomerReport> send(
            QueryKind kind, String customer, @Nullable String item, List<ReportingJob> awaited) {
        Map<ReportingJob, CustomerReport> reports = new EnumMap<>(ReportingJob.class);
        exchange(query(kind, customer, item), awaited).forEach((job, reply) -> reports.put(job, reply.report()));
        return reports;
    }

    private static CustomerQuery query(QueryKind kind, String customer, @Nullable String item) {
        return CustomerQuery.newBuilder()
                .setId(UUID.randomUUID().toString())
                .setKind(kind)
                .setCustomerId(customer)
                .setItemId(item)
                .setTimestamp(System.currentTimeMillis())
                .build();
    }

    private Map<ReportingJob, JobReply> exchange(CustomerQuery query, List<ReportingJob> awaited) {
        return servers.read(Topic.CUSTOMER_REPORTS, reports -> {
            reports.seekToEnd();
            byte[] key = RecordKeys.ofCustomer(query.getCustomerId());
            servers.publish(Topic.CUSTOMER_QUERIES, key, CustomerQuery.class, List.of(query));
            RecordCodec<CustomerReport> codec = RecordCodec.of(CustomerReport.class, reports.schemas());
            Map<ReportingJob, JobReply> replies = new EnumMap<>(ReportingJob.class);
            Consumer<ConsumerRecord<byte[], byte[]>> reader = record -> codec.tryDecode(record.value())
                    .ifDecodedOrElse(
                            report -> {
                                if (report.getQueryId().equals(query.getId())) {
                                    replies.put(report.getJob(), new JobReply(report, optionsOf(record)));
                                }
                            },
                            unreadable -> {});
            boolean unused = reports.pollUntil(() -> replies.keySet().containsAll(awaited), timeout, reader);
            return replies;
        });
    }

    private static Optional<StartOptions> optionsOf(ConsumerRecord<?, ?> record) {
        return Optional.ofNullable(record.headers().lastHeader(StartOptions.HEADER))
                .map(Header::value)
                .flatMap(bytes -> StartOptions.decode(new String(bytes, UTF_8)));
    }

    /** Says what it means that a job has not answered. */
    public String silence() {
        return "did not answer within " + timeout.toSeconds()
                + " s: it is stopped, restarting, overloaded or of an earlier release";
    }
}
