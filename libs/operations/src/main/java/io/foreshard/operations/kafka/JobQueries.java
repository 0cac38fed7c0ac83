package io.foreshard.operations.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.StartOptions;
import io.foreshard.operations.Servers;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.ExcludedHeader;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.SubmissionHeader;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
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

    /** A second job of a kind gets this long to answer after the first. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    /**
     * The answer of one job.
     *
     * @param options what the job runs with; empty if it is of release 0.4 or earlier
     * @param submitted empty if it is of release 0.5 or earlier
     * @param excluded the counts of its {@link ExcludedHeader}
     */
    public record JobReply(
            CustomerReport report,
            Optional<StartOptions> options,
            Optional<Instant> submitted,
            Map<String, Long> excluded) {

        private boolean isFromSameJobAs(JobReply other) {
            return report.getJob() == other.report.getJob() && submitted.equals(other.submitted);
        }
    }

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
        return byKind(exchange(probeQuery(), answeredBy(JOBS), Duration.ZERO));
    }

    /**
     * Returns a reply of each job that runs, so there are several of a kind that was submitted twice. Two answers to one query do not prove that, because a job
     * repeats the answers that its predecessor has given since the checkpoint. Both must therefore answer a further query.
     */
    public List<JobReply> probeAllSubmissions() {
        List<JobReply> first = exchange(probeQuery(), answeredBy(JOBS), GRACE);
        return first.size() == byKind(first).size()
                ? first
                : exchange(probeQuery(), replies -> replies.size() >= first.size(), Duration.ZERO);
    }

    private static CustomerQuery probeQuery() {
        return query(QueryKind.EXPLAIN, PROBE, null);
    }

    private static Predicate<List<JobReply>> answeredBy(List<ReportingJob> awaited) {
        return replies -> byKind(replies).keySet().containsAll(awaited);
    }

    /** Keeps the last reply of each kind of job. */
    public static Map<ReportingJob, JobReply> byKind(List<JobReply> replies) {
        Map<ReportingJob, JobReply> last = new EnumMap<>(ReportingJob.class);
        replies.forEach(reply -> last.put(reply.report().getJob(), reply));
        return last;
    }

    private Map<ReportingJob, CustomerReport> send(
            QueryKind kind, String customer, @Nullable String item, List<ReportingJob> awaited) {
        Map<ReportingJob, CustomerReport> reports = new EnumMap<>(ReportingJob.class);
        exchange(query(kind, customer, item), answeredBy(awaited), Duration.ZERO)
                .forEach(reply -> reports.put(reply.report().getJob(), reply.report()));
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

    /** @param grace how long it continues to listen once the replies are complete */
    private List<JobReply> exchange(CustomerQuery query, Predicate<List<JobReply>> isComplete, Duration grace) {
        return servers.read(Topic.CUSTOMER_REPORTS, reports -> {
            reports.seekToEnd();
            byte[] key = RecordKeys.ofCustomer(query.getCustomerId());
            servers.publish(Topic.CUSTOMER_QUERIES, key, CustomerQuery.class, List.of(query));
            RecordCodec<CustomerReport> codec = RecordCodec.of(CustomerReport.class, reports.schemas());
            List<JobReply> replies = new ArrayList<>();
            Consumer<ConsumerRecord<byte[], byte[]>> reader =
                    record -> codec.tryDecode(record.value(), record.headers())
                            .ifDecodedOrElse(
                                    report -> {
                                        if (report.getQueryId().equals(query.getId())) {
                                            JobReply reply = new JobReply(
                                                    report,
                                                    optionsOf(record),
                                                    SubmissionHeader.read(record.headers()),
                                                    ExcludedHeader.read(record.headers()));
                                            replies.removeIf(reply::isFromSameJobAs);
                                            replies.add(reply);
                                        }
                                    },
                                    unreadable -> {});
            if (reports.pollUntil(() -> isComplete.test(replies), timeout, reader)) {
                boolean unused = reports.pollUntil(() -> false, grace, reader);
            }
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
        return "did not answer within " + timeout.toSeconds() + " s: it is stopped, restarting or overloaded";
    }
}
