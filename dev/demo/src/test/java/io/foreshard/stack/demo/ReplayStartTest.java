package io.foreshard.stack.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.TimeSkipFile;
import io.foreshard.core.TimeScale;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplayStartTest {

    @TempDir
    private Path folder;

    /** With the factor 1920, a week takes 315 seconds. A short trace may run in real time. */
    @ParameterizedTest
    @CsvSource({
        "2026-03-04T10:11:12.345Z, 1920, 20",
        "2027-08-01T23:59:59Z, 1920, 315",
        "2027-08-01T23:59:59Z, 1920, 316",
        "2026-12-31T08:00:00Z, 5760, 3000",
        "2026-12-31T08:00:00Z, 1727.3, 200",
        "2026-03-04T10:00:00Z, 1, 200"
    })
    void everyProcessBeginsAMondayWhenTheStackIsReady(Instant now, double factor, int readySeconds) throws IOException {
        TimeScale ofDemo = readByAProcess(ReplayStart.timeScale(now, factor));
        TimeScale ofSidecar = readByAProcess(ReplayStart.timeScale(now, factor));
        Instant ready = now.plusSeconds(readySeconds);
        assertEquals(ofDemo.toEventTime(ready), ofSidecar.toEventTime(ready));

        ReplayStart.skipToMonday(ofDemo, ready);

        ZonedDateTime event = Instant.ofEpochMilli(ofSidecar.toEventMillis(ready.toEpochMilli()))
                .atZone(ZoneOffset.UTC);
        assertEquals(DayOfWeek.MONDAY, event.getDayOfWeek());
        assertEquals(LocalTime.MIDNIGHT, event.toLocalTime());
    }

    private TimeScale readByAProcess(TimeScale scale) {
        TimeSkipFile skip = new TimeSkipFile(folder.resolve("time-skip").toString());
        return new TimeScale(scale.clockOrigin(), scale.eventOrigin(), scale.factor(), scale.realTimeIntervals(), skip);
    }
}
