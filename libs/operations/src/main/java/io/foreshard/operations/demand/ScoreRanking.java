package io.foreshard.operations.demand;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The items whose latest published mobility score is highest. Immutable.
 *
 * @param since older scores do not count, because their forecast has passed
 * @param highest a limited number of the scores, the highest first, and the busiest among those that agree to two decimals
 * @param total how many items were found with a score, also of 0
 * @param gaps a sentence for each thing that could not be read
 */
public record ScoreRanking(Instant since, List<Entry> highest, int total, List<String> gaps) {

    public ScoreRanking {
        highest = List.copyOf(highest);
        gaps = List.copyOf(gaps);
    }

    /**
     * The score of one item.
     *
     * @param time when it was published
     * @param lower with {@code upper}, the 95 % interval of the score
     * @param bestRegion where the home would save most, which may be the home's region
     * @param demandPerHour the weighted accesses that are expected from all regions
     * @param reason absent unless the score differs from what the forecasts give
     */
    public record Entry(
            Instant time,
            String customer,
            String item,
            double score,
            double lower,
            double upper,
            String homeRegion,
            String bestRegion,
            double demandPerHour,
            @Nullable String reason) {}
}
