package io.foreshard.operations.kafka;

import io.foreshard.core.ItemId;
import io.foreshard.operations.Servers;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ItemStanding;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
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

    public static String nameOf(ReportingJob job) {
        return job.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the reports of the jobs that have answered in time. */
    public Map<ReportingJob, CustomerReport> ask(String customer, @Nullable String item) {
        return send(QueryKind.EXPLAIN, customer, item, JOBS);
    }

    /** Returns why the planner leaves the customer as a whole where it is. A planner of release 0.6 has no answer to that. */
    public Optional<ItemStanding> askAboutWhole(String customer) {
        Map<ReportingJob, CustomerReport> reports =
                send(QueryKind.EXPLAIN, customer, ItemId.WHOLE_CUSTOMER, List.of(ReportingJob.PLANNER));
        return Optional.ofNullable(reports.get(ReportingJob.PLANNER))
                .flatMap(report -> report.getPlacements().stream().findFirst());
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
    public Map<ReportingJob, CustomerReport> probe() {
        return byKind(exchange(probeQuery(), answeredBy(JOBS), Duration.ZERO));
    }

    /**
     * Returns a reply of each job that runs, so there are several of a kind that was submitted twice. Two answers to one query do not prove that, because a job
     * repeats the answers that its predecessor has given since the checkpoint. Both must therefore answer a further query.
     */
    public List<CustomerReport> probeAllSubmissions() {
        List<CustomerReport> first = exchange(probeQuery(), answeredBy(JOBS), GRACE);
        return first.size() == byKind(first).size()
                ? first
                : exchange(probeQuery(), replies -> replies.size() >= first.size(), Duration.ZERO);
    }

    private static CustomerQuery probeQuery() {
        return query(QueryKind.EXPLAIN, PROBE, null);
    }

    private static Predicate<List<CustomerReport>> answeredBy(List<ReportingJob> awaited) {
        return replies -> byKind(replies).keySet().containsAll(awaited);
    }

    /** Keeps the last reply of each kind of job. */
    public static Map<ReportingJob, CustomerReport> byKind(List<CustomerReport> replies) {
        Map<ReportingJob, CustomerReport> last = new EnumMap<>(ReportingJob.class);
        replies.forEach(reply -> last.put(reply.getJob(), reply));
        return last;
    }

    private Map<ReportingJob, CustomerReport> send(
            QueryKind kind, String customer, @Nullable String item, List<ReportingJob> awaited) {
        return byKind(exchange(query(kind, customer, item), answeredBy(awaited), Duration.ZERO));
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
    private List<CustomerReport> exchange(
            CustomerQuery query, Predicate<List<CustomerReport>> isComplete, Duration grace) {
        return servers.read(Topic.CUSTOMER_REPORTS, reports -> {
            reports.seekToEnd();
            byte[] key = RecordKeys.ofCustomer(query.getCustomerId());
            servers.publish(Topic.CUSTOMER_QUERIES, key, CustomerQuery.class, List.of(query));
            List<CustomerReport> replies = new ArrayList<>();
            Consumer<CustomerReport> onReport = report -> {
                if (report.getQueryId().equals(query.getId())) {
                    replies.removeIf(known -> areOfOneJob(known, report));
                    replies.add(report);
                }
            };
            Consumer<ConsumerRecord<byte[], byte[]>> reader =
                    reports.decoding(CustomerReport.class, onReport, unreadable -> {});
            if (reports.pollUntil(() -> isComplete.test(replies), timeout, reader)) {
                boolean _ = reports.pollUntil(() -> false, grace, reader);
            }
            return replies;
        });
    }

    private static boolean areOfOneJob(CustomerReport one, CustomerReport other) {
        return one.getJob() == other.getJob() && Objects.equals(one.getSubmittedAt(), other.getSubmittedAt());
    }

    /** Says what it means that a job has not answered. */
    public String silence() {
        return "did not answer within " + timeout.toSeconds() + " s: it is stopped, restarting or overloaded";
    }
}
