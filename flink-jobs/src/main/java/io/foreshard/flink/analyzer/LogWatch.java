package io.foreshard.flink.analyzer;

import io.foreshard.core.Region;
import io.foreshard.flink.wire.LogCounts;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.AccessLogReport;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.RegionLog;
import io.foreshard.schemas.codec.RejectionReason;
import java.time.Clock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.typeutils.ResultTypeQueryable;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.functions.co.CoProcessFunction;
import org.apache.flink.util.Collector;
import org.jspecify.annotations.Nullable;

/**
 * Adds up what all instances of the source have read from each region. It exports the figures as metrics, and adds them to the analyzer's reports on their way
 * out, so {@code status} needs no query of its own. It runs once, and gets one record per batch and region. Only configured regions have state and labels.
 */
@SuppressWarnings("NullAway.Init") // transient fields are set when Flink starts the function
final class LogWatch extends CoProcessFunction<CustomerReport, LogCounts, CustomerReport>
        implements CheckpointedFunction, ResultTypeQueryable<CustomerReport> {

    /** The label of records without a region. No region can have this name. */
    private static final String UNKNOWN = "_unknown";

    private static final double MILLIS_PER_SECOND = 1000;

    private final List<String> regions;
    private final Clock clock;
    private transient Map<@Nullable String, Watched> logs;
    private transient ListState<LogCounts> storedCounts;
    private transient ListState<Long> storedSince;
    private transient long since;

    /** @param rejected by the name of the reason */
    private record Watched(RegionArrivals arrivals, Counter accepted, Map<String, Counter> rejected) {}

    /** @param clock for the gauges, which are also read while no record comes */
    LogWatch(List<Region> regions, Clock clock) {
        this.clock = clock;
        this.regions = regions.stream().map(Region::name).toList();
    }

    @Override
    public TypeInformation<CustomerReport> getProducedType() {
        return RecordType.ofRecord(CustomerReport.class);
    }

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        storedCounts =
                context.getOperatorStateStore().getListState(new ListStateDescriptor<>("log-counts", LogCounts.TYPE));
        storedSince =
                context.getOperatorStateStore().getListState(new ListStateDescriptor<>("log-counts-since", Types.LONG));
        since = clock.millis();
        storedSince.get().forEach(stored -> since = stored);
        logs = new LinkedHashMap<>();
        regions.forEach(region -> logs.put(region, watch(region)));
        logs.put(null, watch(null));
        for (LogCounts counts : storedCounts.get()) {
            Watched log = logs.get(counts.regionOrNull());
            if (log != null) { // the region may have been removed from the configuration
                log.arrivals().add(counts);
            }
        }
    }

    /** Every counter exists from the start, because Prometheus misses the increase with which one appears. */
    private Watched watch(@Nullable String region) {
        RegionArrivals arrivals = new RegionArrivals(region);
        MetricGroup group =
                getRuntimeContext().getMetricGroup().addGroup("logRegion", Objects.requireNonNullElse(region, UNKNOWN));
        Map<String, Counter> rejected = new HashMap<>();
        for (RejectionReason reason : RejectionReason.values()) {
            rejected.put(reason.name(), group.addGroup("reason", reason.name()).counter("rejected"));
        }
        rejected.put(LogCounts.EXCLUDED, group.counter("excluded"));
        if (region != null) {
            Map<String, ToDoubleFunction<RegionLog>> gauges = Map.of(
                    "silenceSeconds",
                            log -> (double) (clock.millis() - Objects.requireNonNullElse(log.getLatestArrival(), since))
                                    / MILLIS_PER_SECOND,
                    "delaySeconds",
                            log -> (double) Objects.requireNonNullElse(log.getDelayMillis(), 0L) / MILLIS_PER_SECOND,
                    "acceptedInLastActiveHour", log -> (double) log.getAcceptedInLastActiveHour());
            gauges.forEach(
                    (name, figure) -> group.gauge(name, () -> figure.applyAsDouble(arrivals.report(clock.millis()))));
        }
        return new Watched(arrivals, group.counter("accepted"), rejected);
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) throws Exception {
        storedSince.update(List.of(since));
        storedCounts.update(logs.values().stream()
                .flatMap(log -> log.arrivals().minutes().stream())
                .toList());
    }

    @Override
    public void processElement1(CustomerReport report, Context context, Collector<CustomerReport> out) {
        List<RegionLog> all = logs.values().stream()
                .map(log -> log.arrivals().report(report.getTimestamp()))
                .toList();
        out.collect(CustomerReport.newBuilder(report)
                .setLogs(new AccessLogReport(since, all))
                .build());
    }

    @Override
    public void processElement2(LogCounts counts, Context context, Collector<CustomerReport> out) {
        Watched log = logs.get(counts.regionOrNull());
        if (log == null) {
            return; // an unaligned checkpoint has kept the counts of a region that was removed since
        }
        log.arrivals().add(counts);
        LogCounts.Accepted accepted = counts.acceptedOrNull();
        log.accepted().inc(accepted == null ? 0 : accepted.count());
        counts.rejected()
                .forEach((reason, count) ->
                        Objects.requireNonNull(log.rejected().get(reason)).inc(count));
    }
}
