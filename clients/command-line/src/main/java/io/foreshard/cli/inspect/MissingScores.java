package io.foreshard.cli.inspect;

import io.foreshard.configuration.DurationText;
import io.foreshard.core.TimeScale;
import io.foreshard.operations.Words;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.DeadLetter;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Explains why an analyzer that runs has published no score, although a log has arrived. Immutable.
 *
 * @param report the analyzer's answer, whose figures of the logs are in clock time
 * @param catchUpBound in event time
 */
record MissingScores(CustomerReport report, Duration catchUpBound, TimeScale timeScale) {

    /** @param latestRejection is only asked if no access was accepted */
    String reason(Supplier<Optional<DeadLetter>> latestRejection) {
        return report.getLogs().getRegions().stream()
                .flatMap(log -> Stream.ofNullable(log.getLatestAccess()))
                .max(Comparator.naturalOrder())
                .map(latest -> afterAccessAt(Instant.ofEpochMilli(latest)))
                .or(() -> latestRejection.get().map(MissingScores::allRejected))
                .orElse(
                        "The analyzer runs, but has read no access so far. It may have only just started, or every line may be excluded by its HTTP status or by accessLogs.only.");
    }

    private static String allRejected(DeadLetter example) {
        return "The analyzer has rejected every record so far, the latest as " + example.getReason() + ": "
                + Words.sentence(example.getDetail()) + " See: foreshard tail dead-letters";
    }

    private String afterAccessAt(Instant latest) {
        Instant now = Instant.ofEpochMilli(report.getTimestamp());
        String read = "The latest access that the analyzer has read is from " + Words.time(latest, now);
        if (Duration.between(latest, now).compareTo(timeScale.toClockDuration(catchUpBound)) > 0) {
            return read + ", which is older than analyzer.catchUpBound (" + DurationText.format(catchUpBound)
                    + "). The job learns from such a log, and publishes scores once recent accesses follow."
                    + " To score an old log, run 'foreshard analyze LOG', or raise that option and start the job without a savepoint.";
        }
        return read
                + ". Scores follow when the analyzer closes a window. If the log has arrived all at once, the job first waits for silent Kafka partitions,"
                + " for ten times analyzer.idleTimeout (100 s in all by default)."
                + " Items that expire soon, or whose home is in no configured partition, get no score.";
    }
}
