package io.foreshard.flink.analyzer;

import io.foreshard.core.Region;
import io.foreshard.core.anomaly.AnomalyKind;
import io.foreshard.core.anomaly.RegionAlarms;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.RegionAlarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.java.typeutils.ResultTypeQueryable;
import org.apache.flink.metrics.Counter;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.functions.co.CoProcessFunction;
import org.apache.flink.util.Collector;
import org.apache.flink.util.OutputTag;

/**
 * Folds the anomalies of many items of a region into alarms of the region: anomalies pass through, those that are part of an alarm marked with its
 * id; alarms go out beside them. One instance sees all: anomalies are few. Ticks let time pass, whether there are anomalies or not.
 */
@SuppressWarnings("NullAway.Init") // transient fields are set when Flink starts the function
final class RegionWatch extends CoProcessFunction<AccessAnomaly, Directive, AccessAnomaly>
        implements CheckpointedFunction, ResultTypeQueryable<AccessAnomaly> {

    static final OutputTag<RegionAlarm> ALARMS =
            new OutputTag<>("region-alarms", RecordType.ofRecord(RegionAlarm.class));

    /** Per region and kind. */
    private static final double FALSE_ALARMS_PER_DAY = 0.01;

    private final AnalyzerSettings settings;
    private final Map<Region, RegionAlarms> regions = new TreeMap<>();
    private transient ListState<RegionSnapshot> stored;
    private transient Counter alarms;

    RegionWatch(AnalyzerSettings settings) {
        this.settings = settings;
    }

    /** The overload of {@code process} that takes the type is internal to Flink. */
    @Override
    public TypeInformation<AccessAnomaly> getProducedType() {
        return RecordType.ofRecord(AccessAnomaly.class);
    }

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        stored = context.getOperatorStateStore()
                .getListState(new ListStateDescriptor<>("region-alarms", RegionSnapshot.TYPE));
        for (RegionSnapshot snapshot : stored.get()) {
            Region region = new Region(snapshot.region());
            regions.put(region, RegionAlarms.fromBytes(region, options(), snapshot.bytes()));
        }
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) throws Exception {
        List<RegionSnapshot> snapshots = new ArrayList<>();
        regions.forEach((region, kept) -> snapshots.add(new RegionSnapshot(region.name(), 0, kept.toBytes())));
        stored.update(snapshots);
    }

    @Override
    public void open(OpenContext context) {
        alarms = getRuntimeContext().getMetricGroup().counter("regionAlarms");
    }

    @Override
    public void processElement1(AccessAnomaly anomaly, Context context, Collector<AccessAnomaly> out) {
        AnomalyKind kind = AnomalyKind.valueOf(anomaly.getKind().name());
        RegionAlarms region = of(new Region(anomaly.getRegion()), anomaly.getTimestamp());
        region.onAlarm(kind, anomaly.getTimestamp()).ifPresent(alarm -> publish(alarm, context));
        out.collect(region.partOf(kind)
                .map(alarm ->
                        AccessAnomaly.newBuilder(anomaly).setPartOf(alarm.id()).build())
                .orElse(anomaly));
    }

    @Override
    public void processElement2(Directive tick, Context context, Collector<AccessAnomaly> out) {
        long time = context.timerService().currentWatermark();
        if (time == Long.MIN_VALUE || time == Long.MAX_VALUE) {
            return;
        }
        long now = settings.timeScale().toEventMillis(context.timerService().currentProcessingTime());
        boolean lags = now - time > settings.analyzer().catchUpBound().toMillis();
        for (Region region : settings.topology().regions()) {
            RegionAlarms followed = of(region, time);
            if (lags) {
                followed.skipTo(time); // no anomalies of a backlog are published, so their absence means nothing
            } else {
                followed.advance(time).forEach(alarm -> publish(alarm, context));
            }
        }
    }

    private RegionAlarms of(Region region, long beginMillis) {
        return regions.computeIfAbsent(region, unseen -> new RegionAlarms(region, options(), beginMillis));
    }

    private RegionAlarms.Options options() {
        return new RegionAlarms.Options(settings.windowSize().millis(), FALSE_ALARMS_PER_DAY);
    }

    private void publish(io.foreshard.core.anomaly.RegionAlarm alarm, Context context) {
        alarms.inc();
        context.output(ALARMS, AnalyzerRecords.regionAlarm(alarm));
    }
}
