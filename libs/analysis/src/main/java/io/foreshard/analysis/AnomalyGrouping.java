package io.foreshard.analysis;

import io.foreshard.core.Region;
import io.foreshard.core.anomaly.AnomalyKind;
import io.foreshard.core.anomaly.RegionAlarmAggregator;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.RegionAlarm;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Groups the anomalies of many items of a region into alarms of that region. It has to see the anomalies of all items. Not thread-safe. */
public final class AnomalyGrouping {

    /** Per region and kind. */
    private static final double FALSE_ALARMS_PER_DAY = 0.01;

    private final AnalyzerSettings settings;
    private final RegionAlarmAggregator.Options options;
    private final Map<Region, RegionAlarmAggregator> regions = new TreeMap<>();

    public AnomalyGrouping(AnalyzerSettings settings) {
        this.settings = settings;
        this.options = new RegionAlarmAggregator.Options(settings.windowSize().millis(), FALSE_ALARMS_PER_DAY);
    }

    /**
     * Counts an anomaly, and returns it with the id of the alarm that it is part of.
     *
     * @param begun gets the alarm that begins with this anomaly, if there is one
     */
    public AccessAnomaly add(AccessAnomaly anomaly, Consumer<RegionAlarm> begun) {
        AnomalyKind kind = AnomalyKind.valueOf(anomaly.getKind().name());
        RegionAlarmAggregator region = of(new Region(anomaly.getRegion()), anomaly.getTimestamp());
        region.onAlarm(kind, anomaly.getTimestamp())
                .map(AnalyzerRecords::regionAlarm)
                .ifPresent(begun);
        return region.partOf(kind)
                .map(alarm ->
                        AccessAnomaly.newBuilder(anomaly).setPartOf(alarm.id()).build())
                .orElse(anomaly);
    }

    /** Lets event time pass up to the watermark, and reports the alarms that are over. */
    public void advance(OperatorTime operatorTime, Consumer<RegionAlarm> ended) {
        if (!operatorTime.watermarkKnown() || operatorTime.endOfTime()) {
            return;
        }
        long time = operatorTime.watermark();
        boolean lags =
                operatorTime.now() - time > settings.analyzer().catchUpBound().toMillis();
        for (Region region : settings.topology().regions()) {
            RegionAlarmAggregator followed = of(region, time);
            if (lags) {
                followed.skipTo(time); // no anomalies of a backlog are published, so their absence means nothing
            } else {
                followed.advance(time).forEach(alarm -> ended.accept(AnalyzerRecords.regionAlarm(alarm)));
            }
        }
    }

    /** Returns whether an alarm of this kind lasts in the region. */
    public boolean hasAlarm(Region region, AnomalyKind kind) {
        RegionAlarmAggregator alarms = regions.get(region);
        return alarms != null && alarms.partOf(kind).isPresent();
    }

    /** Passes on the state of each region, for {@link #restore}. */
    public void snapshot(BiConsumer<Region, byte[]> stored) {
        regions.forEach((region, alarms) -> stored.accept(region, alarms.toBytes()));
    }

    public void restore(Region region, byte[] stored) {
        regions.put(region, RegionAlarmAggregator.fromBytes(region, options, stored));
    }

    private RegionAlarmAggregator of(Region region, long beginMillis) {
        return regions.computeIfAbsent(region, unseen -> new RegionAlarmAggregator(region, options, beginMillis));
    }
}
