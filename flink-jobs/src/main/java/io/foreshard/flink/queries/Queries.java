package io.foreshard.flink.queries;

import io.foreshard.configuration.StartOptions;
import io.foreshard.core.ItemId;
import io.foreshard.core.TimeScale;
import io.foreshard.flink.topics.JobWiring;
import io.foreshard.flink.topics.RecordSink;
import io.foreshard.flink.topics.RecordSource;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.Topic;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.api.common.functions.FlatMapFunction;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.streaming.api.TimerService;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.flink.util.OutputTag;

/**
 * The way of a query into a job, and of its report out of it. A query goes to the instance that has its customer's state, so the answer takes no longer with a
 * million customers than with ten.
 */
public final class Queries {

    public static final OutputTag<CustomerReport> REPORTS =
            new OutputTag<>("customer-reports", RecordType.ofRecord(CustomerReport.class));

    /** A report describes at most so many items, those that were used last. */
    public static final int MAX_ITEMS = 20;

    /** Nobody waits this long for an explanation. The margin is for clocks that differ. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private Queries() {}

    /**
     * The queries have no event time.
     *
     * @param ofCustomers each about one customer
     * @param ofAll for queries that Kafka has deleted unread, an erasure of {@linkplain ErasureMemory#EVERYBODY everybody}, since nothing shows whom they have erased
     */
    public record Streams(
            SingleOutputStreamOperator<CustomerQuery> ofCustomers, SingleOutputStreamOperator<CustomerQuery> ofAll) {}

    public static Streams read(JobWiring wiring) {
        SingleOutputStreamOperator<Received<CustomerQuery>> received =
                wiring.readWithGaps(RecordSource.of(CustomerQuery.class, Topic.CUSTOMER_QUERIES)
                        .checkedBy(query ->
                                ItemId.violation(query.getCustomerId(), Objects.toString(query.getItemId(), "any"))));
        FlatMapFunction<Received<CustomerQuery>, CustomerQuery> lost = (record, out) -> {
            if (record.isGap()) {
                out.collect(new CustomerQuery(
                        "",
                        QueryKind.ERASE,
                        ErasureMemory.EVERYBODY,
                        null,
                        record.position().timestampMillis()));
            }
        };
        FlatMapFunction<Received<CustomerQuery>, CustomerQuery> value = (record, out) -> {
            if (!record.tombstone()) {
                out.collect(record.value());
            }
        };
        return new Streams(unpacked(received, value, "queries"), unpacked(received, lost, "lost-queries"));
    }

    private static SingleOutputStreamOperator<CustomerQuery> unpacked(
            DataStream<Received<CustomerQuery>> received,
            FlatMapFunction<Received<CustomerQuery>, CustomerQuery> unpacking,
            String name) {
        return received.flatMap(unpacking)
                .returns(RecordType.ofRecord(CustomerQuery.class))
                .name(name)
                .setParallelism(received.getParallelism())
                .uid(name);
    }

    /** Publishes reports, each with its job's options and time of submission. Somebody is waiting for them, so they never wait for a checkpoint. */
    public static void writeReports(DataStream<CustomerReport> reports, JobWiring wiring) {
        RecordSink.Keying<CustomerReport> byQuery =
                report -> report.getQueryId().getBytes(StandardCharsets.UTF_8);
        Map<ReportingJob, Map<String, String>> options = Map.of(
                ReportingJob.ANALYZER,
                        StartOptions.of(ReportingJob.ANALYZER, wiring.configuration())
                                .texts(),
                ReportingJob.PLANNER,
                        StartOptions.of(ReportingJob.PLANNER, wiring.configuration())
                                .texts());
        long submittedAt = System.currentTimeMillis();
        MapFunction<CustomerReport, CustomerReport> withOptions = report -> CustomerReport.newBuilder(report)
                .setOptions(options.get(report.getJob()))
                .setSubmittedAt(submittedAt)
                .build();
        wiring.writeAtOnce(
                reports.map(withOptions, RecordType.ofRecord(CustomerReport.class))
                        .name("report options")
                        .uid("report-options"),
                new RecordSink<>(CustomerReport.class, Topic.CUSTOMER_REPORTS, byQuery));
    }

    /** Returns whether the query asks for an explanation and is recent. A job that starts without a savepoint reads all old ones. */
    public static boolean wantsExplanation(CustomerQuery query, TimerService timers) {
        return query.getKind() == QueryKind.EXPLAIN
                && query.getTimestamp() >= timers.currentProcessingTime() - TIMEOUT.toMillis();
    }

    /** Begins a report with the fields that both jobs fill. */
    public static CustomerReport.Builder report(
            CustomerQuery query, ReportingJob job, TimerService timers, TimeScale timeScale) {
        long clock = timers.currentProcessingTime();
        long watermark = timers.currentWatermark();
        return CustomerReport.newBuilder()
                .setQueryId(query.getId())
                .setJob(job)
                .setTimestamp(clock)
                .setEventTimeNow(timeScale.toEventMillis(clock))
                .setWatermark(watermark == Long.MIN_VALUE ? null : watermark);
    }
}
