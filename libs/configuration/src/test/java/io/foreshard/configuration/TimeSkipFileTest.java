package io.foreshard.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.TimeScale;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimeSkipFileTest {

    private static final Instant NOW = Instant.parse("2026-01-05T00:00:00Z");

    @TempDir
    private Path folder;

    @Test
    void aRunningScaleSkipsInBothDirectionsOnceTheFileExists() throws IOException {
        String path = folder.resolve("skip").toString();
        TimeScale scale = new TimeScale(NOW, NOW, 1, /* realTimeIntervals= */ false, new TimeSkipFile(path));
        assertEquals(NOW, scale.toEventTime(NOW));

        Duration skip = Duration.ofHours(36).plusMillis(7);
        new TimeSkipFile(path).write(skip);

        assertEquals(NOW.plus(skip), scale.toEventTime(NOW));
        assertEquals(NOW.plus(skip).toEpochMilli(), scale.toEventMillis(NOW.toEpochMilli()));
        assertEquals(NOW, scale.toClockTime(NOW.plus(skip)));
    }

    @Test
    void aRelativePathIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> new TimeSkipFile("skip"));
    }
}
