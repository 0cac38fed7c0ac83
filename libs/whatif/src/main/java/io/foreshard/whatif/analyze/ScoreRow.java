package io.foreshard.whatif.analyze;

import io.foreshard.schemas.MobilityScore;
import org.jspecify.annotations.Nullable;

/**
 * An item's mobility score at the end of the log, with its 95 % interval.
 *
 * @param demandPerHour the forecast accesses from all regions, weighted as reads and writes
 * @param accesses those that were counted
 * @param reason why the score differs from that of the forecasts, if it does
 */
record ScoreRow(
        String customerId,
        String itemId,
        String time,
        double score,
        double lower,
        double upper,
        String homeRegion,
        String bestRegion,
        double demandPerHour,
        long accesses,
        @Nullable String reason) {

    static ScoreRow of(MobilityScore score) {
        return new ScoreRow(
                score.getCustomerId(),
                score.getItemId(),
                RowValues.time(score.getWindowEnd()),
                RowValues.rounded(score.getScore()),
                RowValues.rounded(score.getScoreLower()),
                RowValues.rounded(score.getScoreUpper()),
                score.getHomeRegion(),
                score.getBestRegion(),
                RowValues.rounded(score.getDemandPerHour()),
                score.getAccesses(),
                score.getReason());
    }
}
