package io.foreshard.whatif.analyze;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the command prints, and what its page shows.
 *
 * @param summary a sentence on the size and the period of the log
 * @param horizon how far the forecasts look ahead, such as {@code 2d}
 * @param items those with the highest scores, the highest first
 * @param anomalyCount of all chosen customers
 * @param anomalyOrder {@code latest} or {@code largest}
 * @param anomalies the first of them in that order
 * @param accuracy null if the log is too short
 * @param warnings what casts doubt on the results
 * @param notes what was assumed
 */
record AnalysisReport(
        String summary,
        long windowMillis,
        String window,
        String horizon,
        List<ItemChart> items,
        long anomalyCount,
        String anomalyOrder,
        List<AnomalyRow> anomalies,
        List<AlarmRow> alarms,
        @Nullable ForecastAccuracy accuracy,
        List<String> warnings,
        List<String> notes) {}
