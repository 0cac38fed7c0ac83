package io.foreshard.core.forecast.arima;

import java.util.Arrays;
import java.util.Optional;

/**
 * Chooses the orders of an ARIMA model: differencing by unit-root tests, the rest by a stepwise search for the smallest
 * AICc (Hyndman and Khandakar 2008). Immutable and thread-safe.
 *
 * @param period season in observations, 1 for none
 * @param maxOrder the largest p and q
 * @param maxSeasonalOrder the largest P and Q
 * @param maxFits models compared at most
 * @param likelihood by which they are compared
 */
public record AutoArima(int period, int maxOrder, int maxSeasonalOrder, int maxFits, ArimaLikelihood likelihood) {

    /** A seasonal autoregression above this is a seasonal difference that the test has missed. Its moving average tends to cancel it, and the season is lost. */
    private static final double MAX_SEASONAL_PERSISTENCE = 0.9;

    public AutoArima {
        if (period < 1 || maxOrder < 0 || maxSeasonalOrder < 0 || maxFits < 1) {
            throw new IllegalArgumentException("period " + period + ", orders " + maxOrder + " and " + maxSeasonalOrder
                    + ", fits " + maxFits + ": expected at least 1, 0, 0 and 1");
        }
    }

    /**
     * The best model found.
     *
     * @param series finite values, oldest first
     * @return empty if no model could be fitted: the series is too short or constant
     */
    public Optional<ArimaModel> fit(double[] series) {
        int season = series.length >= 3 * period ? period : 1;
        int seasonalD = UnitRoots.seasonalDifferences(series, season);
        Optional<ArimaModel> found = search(series, season, seasonalD);
        return seasonalD == 0 && found.filter(AutoArima::hasSeasonalUnitRoot).isPresent()
                ? search(series, season, 1).or(() -> found)
                : found;
    }

    private static boolean hasSeasonalUnitRoot(ArimaModel model) {
        return Arrays.stream(model.seasonalAr()).sum() > MAX_SEASONAL_PERSISTENCE;
    }

    private Optional<ArimaModel> search(double[] series, int season, int seasonalD) {
        double[] deseasoned = Differences.of(series, 0, seasonalD, season);
        int d = UnitRoots.differences(deseasoned);
        return new OrderSearch(this, series, new ArimaOrder(0, d, 0, 0, seasonalD, 0, season, false)).run();
    }
}
