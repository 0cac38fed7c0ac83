package io.foreshard.cli.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.TypeConversionException;

class SinceTest {

    private final Since since = new Since();

    @Test
    void dates_times_and_words_are_understood() {
        assertEquals(Instant.parse("2026-01-31T00:00:00Z"), since.convert("2026-01-31"));
        assertEquals(Instant.parse("2026-01-31T08:00:00Z"), since.convert("2026-01-31T08:00:00Z"));
        assertEquals(Duration.ofDays(1), Duration.between(since.convert("yesterday"), since.convert("today")));
    }

    @Test
    void a_duration_counts_back_from_now() {
        Instant before = Instant.now();
        Instant twelveHoursLater = since.convert("12h").plus(Duration.ofHours(12));
        assertFalse(twelveHoursLater.isBefore(before) || twelveHoursLater.isAfter(Instant.now()));
    }

    @Test
    void anything_else_is_refused_with_what_is_expected() {
        assertEquals(
                "'last week': expected a time ago such as 30m, 12h or 7d, today, yesterday, 2026-01-31 or 2026-01-31T08:00:00Z",
                assertThrows(TypeConversionException.class, () -> since.convert("last week"))
                        .getMessage());
    }
}
