package io.foreshard.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.operations.OperationsJson;
import io.foreshard.operations.Samples;
import io.foreshard.schemas.AccessLogReport;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.RegionLog;
import io.foreshard.schemas.ReportingJob;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogHealthTest {

    private static final ForeshardConfiguration CONFIGURATION =
            Samples.document().toConfiguration(Map.of());
    private static final long NOW = Samples.NOW.toEpochMilli();
    private static final long MINUTE = 60_000;

    private static RegionLog log(String region, long silentMinutes, long delayMinutes, long accesses) {
        long arrival = NOW - silentMinutes * MINUTE;
        long delay = delayMinutes * MINUTE;
        return new RegionLog(
                region, silentMinutes > 60 ? 0 : accesses, Map.of(), arrival - delay, arrival, delay, accesses, 0L);
    }

    private static RegionLog without(@Nullable String region, Map<String, Long> rejected) {
        return new RegionLog(region, 0L, rejected, null, null, null, 0L, 0L);
    }

    private static CustomerReport.Builder answer() {
        return CustomerReport.newBuilder()
                .setQueryId("q")
                .setJob(ReportingJob.ANALYZER)
                .setTimestamp(NOW)
                .setEventTimeNow(NOW);
    }

    private static List<Status.Part> judge(RegionLog... logs) {
        return LogHealth.judge(
                CONFIGURATION,
                answer().setLogs(new AccessLogReport(NOW - 300 * MINUTE, List.of(logs)))
                        .build());
    }

    private static RegionLog excluding(long records, RegionLog log) {
        return RegionLog.newBuilder(log).setExcluded(records).build();
    }

    private static List<String> rows(List<Status.Part> parts) {
        return parts.stream()
                .map(part -> part.health() + " " + part.name() + ": " + part.text())
                .toList();
    }

    @Test
    void aRegionWithoutAccessesIsShownAndIsNoWarning() {
        assertEquals(
                List.of(
                        "OK log of eu: latest access 5 min ago, delay 2 min; 1,200 records in the last hour, none rejected",
                        "OK log of us: no access since the analyzer began to count, 5 h ago; 0 records in the last hour",
                        "OK log without region: none in the last hour"),
                rows(judge(log("eu", 3, 2, 1_200), without("us", Map.of()), without(null, Map.of()))));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a busy region has stopped, 16, 0, 1000, 0, WARNING",
        "it stays a warning for days, 5000, 0, 1000, 0, WARNING",
        "a short pause, 15, 0, 1000, 0, OK",
        "traffic has faded out for the night, 480, 0, 999, 0, OK",
        "all regions have fallen silent together, 480, 0, 50000, 470, OK",
        "a shipper sends one batch per hour, 65, 30, 50000, 0, OK",
        "that shipper has missed a batch, 76, 30, 50000, 0, WARNING",
        "a log is an hour late, 0, 60, 50000, 0, OK",
        "a log is too late to move anything, 0, 121, 10, 0, WARNING",
        "old logs were added some hours ago, 180, 10000, 50000, 0, OK"
    })
    void silenceAndDelay(
            String situation,
            long silentMinutes,
            long delayMinutes,
            long accesses,
            long otherSilentMinutes,
            Health expected) {
        Status.Part eu = judge(log("eu", silentMinutes, delayMinutes, accesses), log("us", otherSilentMinutes, 0, 5))
                .get(0);

        assertEquals(expected, eu.health(), situation + ": " + eu.text());
    }

    @Test
    void rejectionsAreListedByReasonAndWarnIfTheyAreManyAndALargeShare() {
        RegionLog eu = RegionLog.newBuilder(log("eu", 0, 0, 850))
                .setRejected(Map.of("MALFORMED_JSON", 20L, "TOO_LATE", 130L))
                .build();
        List<Status.Part> parts =
                judge(eu, without("us", Map.of("EMPTY", 99L)), without(null, Map.of("UNKNOWN_REGION", 901L)));

        assertEquals(
                List.of(
                        "WARNING log of eu: latest access 0 s ago, delay 0 s; 15.0 % of 1,000 records in the last hour rejected: 130 TOO_LATE, 20 MALFORMED_JSON; see: foreshard tail dead-letters --since 1h",
                        "OK log of us: no access since the analyzer began to count, 5 h ago; 100.0 % of 99 records in the last hour rejected: 99 EMPTY",
                        "WARNING log without region: 45.1 % of 2,000 records in the last hour rejected: 901 UNKNOWN_REGION; see: foreshard tail dead-letters --since 1h"),
                rows(parts));
        assertEquals(
                "{\"region\":\"eu\",\"latestAccess\":\"2026-03-01T12:00:00Z\",\"latestArrival\":\"2026-03-01T12:00:00Z\",\"delayMillis\":0,"
                        + "\"accepted\":850,\"rejected\":{\"TOO_LATE\":130,\"MALFORMED_JSON\":20},\"rejectedShare\":0.15,\"excluded\":0}",
                OperationsJson.tree(parts.get(0)).path("accessLog").toString());

        RegionLog busier = RegionLog.newBuilder(eu).setAccepted(2_850).build();
        assertEquals(Health.OK, judge(busier, without("us", Map.of())).get(0).health());
    }

    @Test
    void whatIsNotKnownIsAWarning() {
        assertEquals(
                List.of("UNKNOWN access logs: not known: the analyzer did not answer"),
                rows(LogHealth.judge(CONFIGURATION, null)));
        assertEquals(
                "WARNING log of us: not known: the analyzer was started without this region",
                rows(judge(log("eu", 0, 0, 1))).get(0));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "four weeks and a present access, 0, 19000, OK",
        "four weeks that end three hours ago, 180, 20000, OK",
        "half a day up to the present, 1, 360, OK",
        "hourly batches that come three hours late, 180, 210, WARNING",
        "daily batches that come three hours late, 180, 900, WARNING",
        "weekly batches that come three days late, 4320, 9360, WARNING",
        "a stream that is two weeks late, 20000, 20000, WARNING"
    })
    void aBackfillIsNoDelay(String situation, long newestMinutes, long meanMinutes, Health expected) {
        RegionLog log = RegionLog.newBuilder(log("eu", 0, meanMinutes, 500))
                .setLatestAccess(NOW - newestMinutes * MINUTE)
                .build();

        Status.Part eu = judge(log, without("us", Map.of())).get(0);

        assertEquals(expected, eu.health(), situation + ": " + eu.text());
        assertEquals(expected == Health.OK, eu.text().contains("backfill"), eu.text());
    }

    @Test
    void excludedRecordsAreCountedAndAreNoWarning() {
        assertEquals(
                List.of(
                        "OK log of eu: latest access 0 s ago, delay 0 s; 5 records in the last hour, none rejected; 1,200 further records excluded by HTTP status or accessLogs.only",
                        "OK log of us: latest access 0 s ago, delay 0 s; 5 records in the last hour, none rejected",
                        "OK log without region: none in the last hour; 1 further record excluded by HTTP status or accessLogs.only"),
                rows(judge(
                        excluding(1_200, log("eu", 0, 0, 5)),
                        log("us", 0, 0, 5),
                        excluding(1, without(null, Map.of())))));
    }
}
