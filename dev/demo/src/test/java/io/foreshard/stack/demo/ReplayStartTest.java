package io.foreshard.stack.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.TimeScale;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplayStartTest {

    /** With the factor 1920, a week takes 315 seconds. */
    @ParameterizedTest
    @CsvSource({
        "2026-03-04T10:11:12.345Z, 1920, 20, 150",
        "2027-08-01T23:59:59Z, 1920, 149, 150",
        "2027-08-01T23:59:59Z, 1920, 151, 465",
        "2026-12-31T08:00:00Z, 5760, 30, 45",
        "2026-12-31T08:00:00Z, 1728, 200, 500"
    })
    void theReplayBeginsWithAMondayWhateverTheDateAndTheTimeToBoot(
            Instant now, double factor, int readySeconds, int startSeconds) {
        TimeScale scale = ReplayStart.timeScale(now, factor);

        Instant start = ReplayStart.onMonday(scale, now.plusSeconds(readySeconds));

        ZonedDateTime event =
                scale.toEventTime(start).truncatedTo(ChronoUnit.MILLIS).atZone(ZoneOffset.UTC);
        assertEquals(DayOfWeek.MONDAY, event.getDayOfWeek());
        assertEquals(LocalTime.MIDNIGHT, event.toLocalTime());
        assertEquals(startSeconds, Duration.between(now, start).toSeconds());
    }

    @Test
    void aTraceInRealTimeDoesNotWaitForAWeek() {
        Instant now = Instant.parse("2026-03-04T10:00:00Z");
        Instant ready = now.plusSeconds(200);

        assertEquals(ready, ReplayStart.onMonday(ReplayStart.timeScale(now, 1), ready));
    }
}
