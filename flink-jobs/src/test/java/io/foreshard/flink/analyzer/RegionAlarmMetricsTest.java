package io.foreshard.flink.analyzer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.Region;
import io.foreshard.schemas.AnomalyKind;
import io.foreshard.schemas.RegionAlarm;
import java.util.List;
import org.apache.flink.metrics.testutils.MetricListener;
import org.junit.jupiter.api.Test;

class RegionAlarmMetricsTest {

    private static final List<Region> REGIONS = List.of(new Region("eu"));
    private static final RegionAlarm BEGINNING =
            new RegionAlarm("outage", "eu", AnomalyKind.DROP, 1L, 1L, 40L, 1.5, 12.0, false);
    private static final RegionAlarm END =
            RegionAlarm.newBuilder(BEGINNING).setEnded(true).build();

    private final MetricListener exported = new MetricListener();

    @Test
    void theEndOfAnAlarmRaisesNoMetric() {
        var metrics = new RegionAlarmMetrics(exported.getMetricGroup(), REGIONS, (region, kind) -> false);
        assertEquals("0 lasting, 0 begun", read("DROP"));
        metrics.onPublished(BEGINNING);
        assertEquals("1 lasting, 1 begun", read("DROP"));
        assertEquals("0 lasting, 0 begun", read("SPIKE"));

        metrics.onPublished(END);
        assertEquals("0 lasting, 1 begun", read("DROP"));
    }

    @Test
    void anAlarmStillLastsAfterARestart() {
        var metrics = new RegionAlarmMetrics(
                exported.getMetricGroup(),
                REGIONS,
                (region, kind) -> kind.name().equals("DROP"));
        assertEquals("1 lasting, 0 begun", read("DROP"));

        metrics.onPublished(END);
        assertEquals("0 lasting, 0 begun", read("DROP"));
    }

    private String read(String kind) {
        Object lasting = exported.getGauge("logRegion", "eu", "kind", kind, "alarmLasting")
                .orElseThrow()
                .getValue();
        long begun = exported.getCounter("logRegion", "eu", "kind", kind, "alarmsBegun")
                .orElseThrow()
                .getCount();
        return lasting + " lasting, " + begun + " begun";
    }
}
