package io.foreshard.executor.publish;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.controlplane.controls.OperatorControls;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExecutorMetricsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ABORT_REQUESTED",
                "SOURCE_NOT_OWNER",
                "STORE_REFUSED",
                "STORE_FAILED",
                "VERIFICATION_FAILED",
                "PAUSE_TOO_LONG"
            })
    void abortsAreExportedFromZeroSoThatTheAlertSeesTheFirstOnes(String cause) {
        String scrape = new ExecutorMetrics().scrape();

        assertTrue(
                scrape.contains("foreshard_executor_transitions_total{cause=\"" + cause + "\",to=\"ABORTED\"} 0.0"),
                scrape);
    }

    @Test
    void theAgeIsThatOfTheOldestPauseThatHasATime() {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.ofEpochSecond(1_000));
        List<ControlEntry> pauses = new ArrayList<>();
        ExecutorMetrics metrics = new ExecutorMetrics();
        metrics.watch(
                () -> new OperatorControls(
                        true, Map.of(), Map.of(), Map.of(), Map.of(), Set.of(), Set.of(), Map.of(), false, pauses),
                () -> Objects.requireNonNull(now.get()));
        assertScraped(metrics, "pause_age_seconds 0.0");

        pauses.add(pause(Optional.empty()));
        pauses.add(pause(Optional.of(Instant.ofEpochSecond(2_000))));
        assertScraped(metrics, "pause_age_seconds 0.0");
        now.set(Instant.ofEpochSecond(2_060));
        assertScraped(metrics, "pause_age_seconds 60.0");

        pauses.add(pause(Optional.of(Instant.ofEpochSecond(1_760))));
        assertScraped(metrics, "pause_age_seconds 300.0");
        assertScraped(metrics, "controls{kind=\"pause\"} 3.0");

        pauses.clear();
        assertScraped(metrics, "pause_age_seconds 0.0");
    }

    private static ControlEntry pause(Optional<Instant> since) {
        return new ControlEntry(
                ControlEntry.Kind.PAUSE_ALL, "", Optional.empty(), "", Optional.empty(), since, OptionalLong.empty());
    }

    private static void assertScraped(ExecutorMetrics metrics, String line) {
        String scrape = metrics.scrape();
        assertTrue(scrape.contains("\nforeshard_executor_" + line + "\n"), scrape);
    }
}
