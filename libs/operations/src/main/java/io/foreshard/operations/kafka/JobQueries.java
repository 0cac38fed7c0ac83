package io.foreshard.operations.kafka;

import io.foreshard.operations.Servers;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Asks both jobs what they know about a customer. They answer from their keyed state, so the time does not depend on the number of customers. Thread-safe.
 *
 * @param timeout how long it waits for the answers
 */
public record JobQueries(Servers servers, Duration timeout) {

    public static final List<ReportingJob> JOBS = List.of(ReportingJob.ANALYZER, ReportingJob.PLANNER);

    public static String nameOf(ReportingJob job) {
        return job.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the reports of the jobs that have answered in time. */
    public Map<ReportingJob, CustomerReport> ask(String customer, @Nullable String item) {
        return send(QueryKind.EXPLAIN, customer, item, JOBS);
    }

    /** Returns the analyzer's report if it comes in time, and does not wait for a planner. */
    public Optional<CustomerReport> askAnalyzer(String customer) {
        return Optional.ofNullable(send(QueryKind.EXPLAIN, customer, null, List.of(ReportingJob.ANALYZER))
                .get(ReportingJob.ANALYZER));
    }

    /** Has both jobs forget the customer, and returns the reports of those that have answered in time. The others do it when they read the query. */
    public Map<ReportingJob, CustomerReport> erase(String customer) {
        return send(QueryKind.ERASE, customer, null, JOBS);
    }

    private Map<ReportingJob, CustomerReport> send(
            QueryKind kind, String customer, @Nullable String item, List<ReportingJob> awaited) {
        return servers.read(Topic.CUSTOMER_REPORTS, reports -> {
            reports.seekToEnd();
            CustomerQuery query = CustomerQuery.newBuilder()
                    .setId(UUID.randomUUID().toString())
                    .setKind(kind)
                    .setCustomerId(customer)
                    .setItemId(item)
                    .setTimestamp(System.currentTimeMillis())
                    .build();
            servers.publish(
                    Topic.CUSTOMER_QUERIES, RecordKeys.ofCustomer(customer), CustomerQuery.class, List.of(query));
            Map<ReportingJob, CustomerReport> answers = new EnumMap<>(ReportingJob.class);
            var reader = reports.decoding(
                    CustomerReport.class,
                    report -> {
                        if (report.getQueryId().equals(query.getId())) {
                            answers.put(report.getJob(), report);
                        }
                    },
                    unreadable -> {});
            boolean unused = reports.pollUntil(() -> answers.keySet().containsAll(awaited), timeout, reader);
            return answers;
        });
    }

    /** Says what it means that a job has not answered. */
    public String silence() {
        return "did not answer within " + timeout.toSeconds()
                + " s: it is stopped, restarting, overloaded or of an earlier release";
    }
}
