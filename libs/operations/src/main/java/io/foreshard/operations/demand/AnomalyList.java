package io.foreshard.operations.demand;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The anomalies that the analyzer has published recently. All times are those of the clock. Immutable.
 *
 * @param latest a limited number of them, in the {@link Rank} that was asked for
 * @param total how many were found
 * @param alarms the alarms of regions, those that last first
 * @param gaps a sentence for each thing that could not be read; only without any does an empty list mean that nothing has happened
 */
public record AnomalyList(Instant since, List<Entry> latest, int total, List<Alarm> alarms, List<String> gaps) {

    public AnomalyList {
        latest = List.copyOf(latest);
        alarms = List.copyOf(alarms);
        gaps = List.copyOf(gaps);
    }

    /**
     * The anomaly of one item. Its figures count the accesses from the region between {@code evidenceSince} and {@code until}, and are the latest that were published.
     *
     * @param time when it was raised
     * @param evidenceSince absent if the record does not say it
     * @param lower with {@code upper}, the 95 % interval of what was expected
     * @param excess the accesses beyond the expected ones, which is negative for a drop
     * @param ended whether the figures are final; absent if there is only the first report
     * @param severity minus the decimal logarithm of the probability of such evidence
     * @param partOf the id of the region's alarm to which it belongs
     * @param text all of this in words
     */
    public record Entry(
            String id,
            Instant time,
            String customer,
            String item,
            String region,
            String kind,
            @Nullable Instant evidenceSince,
            Instant until,
            double observed,
            double expected,
            double lower,
            double upper,
            double excess,
            @Nullable Boolean ended,
            double severity,
            @Nullable String partOf,
            String text) {}

    /**
     * So many anomalies of one kind in one region that they have a common cause.
     *
     * @param until the time of its last anomaly; absent unless it has ended
     * @param items how many anomalies one window had when it began
     * @param expectedItems how many a window has by chance
     */
    public record Alarm(
            String id,
            String region,
            String kind,
            AlarmState state,
            Instant since,
            @Nullable Instant until,
            long items,
            double expectedItems,
            String text) {}

    /** Which anomalies come first, and so which ones a limited list has. */
    public enum Rank {
        LATEST,
        /** Those with the most accesses above or below the expected ones. */
        EXCESS
    }

    /** Whether the alarm of a region is over. */
    public enum AlarmState {
        LASTING,
        /** Its end is overdue, because the analyzer does not run or has lost its state. */
        UNKNOWN,
        ENDED
    }
}
