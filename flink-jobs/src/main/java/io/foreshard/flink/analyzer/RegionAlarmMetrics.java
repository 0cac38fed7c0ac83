package io.foreshard.flink.analyzer;

import io.foreshard.core.Region;
import io.foreshard.core.anomaly.AnomalyKind;
import io.foreshard.schemas.RegionAlarm;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.MetricGroup;

/**
 * Exports for each region and kind whether an alarm lasts, and how many have begun. The counter shows an alarm that begins and ends between two scrapes.
 * The operator's thread calls it, and Flink's reporters read the metrics on theirs.
 */
final class RegionAlarmMetrics {

    private final Map<Labels, Series> byLabels = new HashMap<>();

    private record Labels(String region, String kind) {}

    private record Series(AtomicInteger lasting, Counter begun) {}

    /**
     * Every series exists from the start, because Prometheus misses the increase with which a counter appears.
     *
     * @param hasAlarm whether an alarm lasts in the restored state, since such a one is not published again
     */
    RegionAlarmMetrics(MetricGroup metrics, Collection<Region> regions, BiPredicate<Region, AnomalyKind> hasAlarm) {
        for (Region region : regions) {
            MetricGroup ofRegion = metrics.addGroup("logRegion", region.name());
            for (AnomalyKind kind : AnomalyKind.values()) {
                MetricGroup group = ofRegion.addGroup("kind", kind.name());
                AtomicInteger lasting = new AtomicInteger(hasAlarm.test(region, kind) ? 1 : 0);
                group.gauge("alarmLasting", lasting::get);
                byLabels.put(new Labels(region.name(), kind.name()), new Series(lasting, group.counter("alarmsBegun")));
            }
        }
    }

    void onPublished(RegionAlarm alarm) {
        Series series =
                byLabels.get(new Labels(alarm.getRegion(), alarm.getKind().name()));
        if (series == null) {
            return; // The region has left the configuration, so nothing would end its alarm.
        }
        series.lasting.set(alarm.getEnded() ? 0 : 1);
        if (!alarm.getEnded()) {
            series.begun.inc();
        }
    }
}
