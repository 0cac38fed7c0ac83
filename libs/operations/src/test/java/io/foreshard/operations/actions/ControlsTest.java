package io.foreshard.operations.actions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.controlplane.controls.ControlEntry.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ControlsTest {

    private static final Instant NOW = Instant.parse("2026-01-31T08:00:00Z");

    private static Control control(Kind kind, String subject, @Nullable String name, @Nullable Duration age) {
        Optional<Instant> since = Optional.ofNullable(age).map(NOW::minus);
        return Controls.describe(
                new ControlEntry(
                        kind,
                        subject,
                        Optional.ofNullable(name),
                        "nightly",
                        Optional.of("ana"),
                        since,
                        OptionalLong.empty()),
                NOW);
    }

    @Test
    void aPauseShowsItsNameAndItsAge() {
        assertEquals(
                "All moves are paused under the name backup by ana since 2026-01-31T05:00:00Z (3 h ago): nightly.",
                control(Kind.PAUSE_ALL, "", "backup", Duration.ofHours(3)).text());
    }

    @Test
    void onlyAPauseOfMoreThanSixHoursOrOfUnknownAgeHasAWarning() {
        assertNull(control(Kind.PAUSE_ALL, "", "backup", Duration.ofHours(6)).warning());
        assertNull(control(Kind.DRAIN, "eu-1", null, Duration.ofDays(6)).warning());
        assertEquals(
                "The pause named backup has lasted 6 h. If it was forgotten, end it with: foreshard resume --name backup",
                control(Kind.PAUSE_ALL, "", "backup", Duration.ofHours(6).plusSeconds(1))
                        .warning());
        assertEquals(
                "The pause of eu is of unknown age. If it was forgotten, end it with: foreshard resume --region eu",
                control(Kind.PAUSE_REGION, "eu", null, null).warning());
    }
}
