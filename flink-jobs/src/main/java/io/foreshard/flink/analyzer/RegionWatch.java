package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.analysis.AnomalyGrouping;
import io.foreshard.analysis.OperatorTime;
import io.foreshard.core.Region;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.RegionAlarm;
import java.util.ArrayList;
import java.util.List;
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

    private final AnalyzerSettings settings;
    private transient AnomalyGrouping grouping;
    private transient ListState<RegionSnapshot> stored;
    private transient Counter alarms;
    private transient RegionAlarmMetrics alarmMetrics;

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
        grouping = new AnomalyGrouping(settings);
        for (RegionSnapshot snapshot : stored.get()) {
            grouping.restore(new Region(snapshot.region()), snapshot.bytes());
        }
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) throws Exception {
        List<RegionSnapshot> snapshots = new ArrayList<>();
        grouping.snapshot((region, bytes) -> snapshots.add(new RegionSnapshot(region.name(), 0, bytes)));
        stored.update(snapshots);
    }

    @Override
    public void open(OpenContext context) {
        alarms = getRuntimeContext().getMetricGroup().counter("regionAlarms");
        alarmMetrics = new RegionAlarmMetrics(
                getRuntimeContext().getMetricGroup(), settings.topology().regions(), grouping::hasAlarm);
    }

    @Override
    public void processElement1(AccessAnomaly anomaly, Context context, Collector<AccessAnomaly> out) {
        out.collect(grouping.add(anomaly, alarm -> publish(alarm, context)));
    }

    @Override
    public void processElement2(Directive tick, Context context, Collector<AccessAnomaly> out) {
        long now = settings.timeScale().toEventMillis(context.timerService().currentProcessingTime());
        grouping.advance(
                new OperatorTime(context.timerService().currentWatermark(), now), alarm -> publish(alarm, context));
    }

    private void publish(RegionAlarm alarm, Context context) {
        alarms.inc();
        alarmMetrics.onPublished(alarm);
        context.output(ALARMS, alarm);
    }
}
