package io.foreshard.flink.analyzer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.flink.wire.LogCounts;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.AccessLogReport;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.RegionLog;
import io.foreshard.schemas.ReportingJob;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.streaming.api.operators.co.CoProcessOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.util.TwoInputStreamOperatorTestHarness;
import org.junit.jupiter.api.Test;

@SuppressWarnings("try") // closing may be interrupted: then the test ends all the same
class LogWatchHarnessTest {

    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long START = 1_000 * HOUR;

    private static TwoInputStreamOperatorTestHarness<CustomerReport, LogCounts, CustomerReport> harness(
            long now, String... regions) throws Exception {
        var harness = new TwoInputStreamOperatorTestHarness<>(new CoProcessOperator<>(new LogWatch(
                Stream.of(regions).map(Region::new).toList(), Clock.fixed(Instant.ofEpochMilli(now), ZoneOffset.UTC))));
        harness.setup(RecordType.ofRecord(CustomerReport.class).createSerializer(new SerializerConfigImpl()));
        return harness;
    }

    private static LogCounts accesses(String region, long readAt, long count, long delay) {
        return new LogCounts(
                region,
                readAt,
                new LogCounts.Accepted(count, readAt - delay, readAt, (double) (count * delay)),
                Map.of());
    }

    private static AccessLogReport ask(
            TwoInputStreamOperatorTestHarness<CustomerReport, LogCounts, CustomerReport> harness, long now)
            throws Exception {
        harness.getOutput().clear();
        harness.processElement1(new StreamRecord<>(CustomerReport.newBuilder()
                .setQueryId("q")
                .setJob(ReportingJob.ANALYZER)
                .setTimestamp(now)
                .setEventTimeNow(now)
                .build()));
        return harness.extractOutputValues().get(0).getLogs();
    }

    @Test
    void theCountsOfAllInstancesAreAddedUpAndEveryRegionHasAnEntry() throws Exception {
        try (var harness = harness(START, "eu", "us")) {
            harness.open();
            for (LogCounts counts : List.of(
                    accesses("eu", START + 2_000, 30, 1_000),
                    accesses("eu", START + 1_000, 10, 9_000),
                    accesses("not-configured", START, 1, 0),
                    new LogCounts("eu", START + MINUTE, null, Map.of("TOO_LATE", 2L)),
                    new LogCounts("eu", START, null, Map.of("TOO_LATE", 1L)),
                    new LogCounts(null, START, null, Map.of("EMPTY", 4L)))) {
                harness.processElement2(new StreamRecord<>(counts));
            }

            assertEquals(
                    List.of(
                            new RegionLog(
                                    "eu", 40L, Map.of("TOO_LATE", 3L), START + 1_000, START + 2_000, 3_000L, 40L, 0L),
                            new RegionLog("us", 0L, Map.of(), null, null, null, 0L, 0L),
                            new RegionLog(null, 0L, Map.of("EMPTY", 4L), null, null, null, 0L, 0L)),
                    ask(harness, START + 2 * MINUTE).getRegions());
        }
    }

    @Test
    void excludedRecordsArePublishedAsSuchAndNotAsRejections() throws Exception {
        try (var harness = harness(START, "eu", "us")) {
            harness.open();
            LogCounts counts = new LogCounts("eu", START, null, Map.of(LogCounts.EXCLUDED, 6L, "EMPTY", 1L));
            harness.processElement2(new StreamRecord<>(counts));
            harness.processElement2(new StreamRecord<>(counts));
            List<RegionLog> logs = ask(harness, START).getRegions();

            assertEquals(
                    List.of(12L, 0L, 0L),
                    logs.stream().map(RegionLog::getExcluded).toList());
            assertEquals(Map.of("EMPTY", 2L), logs.get(0).getRejected());
        }
    }

    @Test
    void aRestoredJobRemembersASilentRegionAndDropsARemovedOne() throws Exception {
        OperatorSubtaskState state;
        try (var harness = harness(START, "eu", "us")) {
            harness.open();
            harness.processElement2(new StreamRecord<>(accesses("eu", START, 5, 1_000)));
            harness.processElement2(new StreamRecord<>(new LogCounts("eu", START, null, Map.of("EMPTY", 1L))));
            harness.processElement2(new StreamRecord<>(accesses("us", START, 7, 1_000)));
            state = harness.snapshot(1, START);
        }
        try (var harness = harness(START + MINUTE, "eu")) {
            harness.initializeState(state);
            harness.open();

            assertEquals(
                    Map.of("EMPTY", 1L),
                    ask(harness, START + HOUR).getRegions().get(0).getRejected());
            assertEquals(
                    new AccessLogReport(
                            START,
                            List.of(
                                    new RegionLog("eu", 0L, Map.of(), START - 1_000, START, 1_000L, 5L, 0L),
                                    new RegionLog(null, 0L, Map.of(), null, null, null, 0L, 0L))),
                    ask(harness, START + 61 * MINUTE));
        }
    }

    /** A punctual access is followed by a day of old logs, and then by a day of nothing but rejections. */
    @Test
    void stateStaysBoundedAndKeepsWhatARegionWasLikeBeforeItStopped() {
        RegionArrivals arrivals = new RegionArrivals("eu");
        arrivals.add(accesses("eu", START, 1, 0));
        long stop = START + 24 * HOUR;
        for (long now = START + MINUTE; now <= stop + 24 * HOUR; now += MINUTE) {
            arrivals.add(
                    now <= stop
                            ? accesses("eu", now, 10, 48 * HOUR)
                            : new LogCounts("eu", now, null, Map.of("EMPTY", 1L)));
            assertTrue(arrivals.minutes().size() <= 123);
        }

        // The hour is the present minute and the 60 before it.
        assertEquals(
                new RegionLog("eu", 0L, Map.of("EMPTY", 61L), START, stop, 48 * HOUR, 610L, 0L),
                arrivals.report(stop + 24 * HOUR));
    }
}
