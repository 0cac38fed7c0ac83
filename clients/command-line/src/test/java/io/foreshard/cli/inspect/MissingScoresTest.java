package io.foreshard.cli.inspect;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.TimeScale;
import io.foreshard.schemas.AccessLogReport;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.DeadLetter;
import io.foreshard.schemas.RegionLog;
import io.foreshard.schemas.ReportingJob;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MissingScoresTest {

    private static final Instant NOW = Instant.parse("2026-01-05T12:00:00Z");
    private static final Optional<DeadLetter> REJECTION = Optional.of(
            new DeadLetter("access-logs", 0, 5L, 6L, "MISSING_FIELD", "region is missing", "analyzer", null, null));

    @Test
    void anOldLogIsNamedEvenIfSomeOfItsLinesWereRejected() {
        String reason = after(Duration.ofHours(30), Duration.ofHours(24)).reason(() -> REJECTION);

        assertTrue(
                reason.contains("2026-01-04T12:00:00Z (24 h ago), which is older than analyzer.catchUpBound (2h)"),
                reason);
        assertTrue(reason.contains("foreshard analyze LOG"), reason);
    }

    @Test
    void oneRegionWithinTheBoundIsEnoughForScoresToFollow() {
        String reason = after(Duration.ofHours(30), Duration.ofMinutes(90)).reason(Optional::empty);

        assertTrue(reason.contains("(90 min ago). Scores follow"), reason);
    }

    @Test
    void aLogThatHasJustEndedIsToldOfTheWaitForSilentPartitions() {
        String reason = after(Duration.ofMinutes(7)).reason(Optional::empty);

        assertTrue(reason.contains("ten times analyzer.idleTimeout"), reason);
    }

    @Test
    void withoutAnAcceptedAccessTheLatestRejectionIsQuoted() {
        assertTrue(after().reason(() -> REJECTION).contains("MISSING_FIELD: region is missing."));
        assertTrue(after().reason(Optional::empty).contains("has read no access so far"));
    }

    /** @param ages of the latest access of each region */
    private static MissingScores after(Duration... ages) {
        List<RegionLog> logs = new ArrayList<>(List.of(new RegionLog(null, 0L, Map.of(), null, null, null, 0L, 0L)));
        for (Duration age : ages) {
            logs.add(new RegionLog(
                    "region-" + logs.size(),
                    1L,
                    Map.of(),
                    NOW.minus(age).toEpochMilli(),
                    NOW.toEpochMilli(),
                    age.toMillis(),
                    1L,
                    0L));
        }
        CustomerReport report = CustomerReport.newBuilder()
                .setQueryId("query")
                .setJob(ReportingJob.ANALYZER)
                .setTimestamp(NOW.toEpochMilli())
                .setEventTimeNow(NOW.toEpochMilli())
                .setLogs(new AccessLogReport(0L, logs))
                .build();
        return new MissingScores(report, Duration.ofHours(2), SettingRecords.defaults(TimeScale.class));
    }
}
