package io.foreshard.whatif.analyze;

import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionForecast;
import java.util.List;

/**
 * The accesses that an item is expected to get from one region, with their 95 % interval. A write counts as one access here, whatever it weighs in the score.
 *
 * @param perWindow the same accesses in each window, oldest first
 */
record ForecastRow(
        String customerId,
        String itemId,
        String region,
        String from,
        String until,
        double accesses,
        double lower,
        double upper,
        String model,
        List<Double> perWindow) {

    private static final double HOUR_MILLIS = 3_600_000;

    static List<ForecastRow> of(MobilityScore score) {
        return score.getForecasts().stream()
                .map(forecast -> of(score, forecast))
                .toList();
    }

    private static ForecastRow of(MobilityScore score, RegionForecast forecast) {
        double weight = forecast.getAccessWeight() > 0 ? forecast.getAccessWeight() : 1;
        double toAccesses = score.getHorizonMillis() / HOUR_MILLIS / weight;
        return new ForecastRow(
                score.getCustomerId(),
                score.getItemId(),
                forecast.getRegion(),
                RowValues.time(score.getWindowEnd()),
                RowValues.time(score.getWindowEnd() + score.getHorizonMillis()),
                RowValues.rounded(forecast.getMean() * toAccesses),
                RowValues.rounded(forecast.getLower() * toAccesses),
                RowValues.rounded(forecast.getUpper() * toAccesses),
                forecast.getModel(),
                forecast.getWindowMeans().stream()
                        .map(mean -> RowValues.rounded(mean / weight))
                        .toList());
    }
}
