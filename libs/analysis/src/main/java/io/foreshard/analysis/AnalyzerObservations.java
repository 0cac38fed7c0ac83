package io.foreshard.analysis;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.forecast.RegionForecast;
import io.foreshard.core.mobility.AnswerTally;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.observations.ScoreObservation;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.ItemAnswers;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.PreviousRun;
import io.foreshard.schemas.RegionAnswers;
import io.foreshard.schemas.ScoreTrigger;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the analyzer's scores and runs as the planner takes them, in its job and in a replay. Pure functions. */
public final class AnalyzerObservations {

    private AnalyzerObservations() {}

    /** @throws IllegalArgumentException if it cannot be planned with */
    public static ScoreObservation of(MobilityScore score) {
        if (score.getWindowMillis() <= 0) {
            throw new IllegalArgumentException("windowMillis " + score.getWindowMillis() + ": expected above 0");
        }
        List<RegionForecast> forecasts = AnalyzerRecords.forecastsOf(score);
        forecasts.forEach(AnalyzerObservations::requireUsable);
        return new ScoreObservation(
                Instant.ofEpochMilli(score.getWindowEnd()),
                score.getHomeEpoch(),
                Math.max(0, Math.min(1, score.getScore())),
                ExpectedDemand.of(score.getWindowEnd(), score.getWindowMillis(), forecasts),
                score.getTrigger() == ScoreTrigger.ANOMALY);
    }

    private static void requireUsable(RegionForecast forecast) {
        boolean usable = Double.isFinite(forecast.mean() + forecast.lower() + forecast.upper())
                && forecast.accessWeight() >= 0
                && Stream.concat(forecast.windowMeans().stream(), forecast.alignedMeans().stream())
                        .allMatch(mean -> mean >= 0 && Float.isFinite(mean));
        if (!usable) {
            throw new IllegalArgumentException("forecast of " + forecast.region()
                    + ": expected finite numbers, and no negative windowMeans, alignedMeans or accessWeight");
        }
        int aligned = forecast.alignedMeans().size();
        if (aligned > 0 && aligned != forecast.windowMeans().size()) {
            throw new IllegalArgumentException("forecast of " + forecast.region() + ": " + aligned
                    + " alignedMeans; expected none, or as many as windowMeans");
        }
    }

    public static RunObservation of(AccessRun run) {
        return new RunObservation(
                new Region(run.getRegion()),
                Instant.ofEpochMilli(run.getStart()),
                Instant.ofEpochMilli(Math.max(run.getStart(), run.getLastAccess())),
                Math.max(1, run.getLength()),
                previous(run.getPrevious()),
                run.getRoundTripsPerAccess(),
                answers(run.getAnswers()));
    }

    private static AnswerTally answers(@Nullable ItemAnswers answers) {
        if (answers == null) {
            return AnswerTally.EMPTY;
        }
        Map<Region, AnswerTally.Row> rows = new HashMap<>();
        for (RegionAnswers row : answers.getRegions()) {
            rows.put(
                    new Region(row.getRegion()),
                    new AnswerTally.Row(
                            row.getAccesses(),
                            row.getUncached(),
                            row.getRemote(),
                            row.getSpared(),
                            row.getReadsInRow()));
        }
        return new AnswerTally(answers.getSince(), answers.getLastNeed(), answers.getReported(), rows);
    }

    private static RunObservation.@Nullable PreviousRun previous(@Nullable PreviousRun previous) {
        return previous == null
                ? null
                : new RunObservation.PreviousRun(
                        new Region(previous.getRegion()),
                        Instant.ofEpochMilli(previous.getStart()),
                        Instant.ofEpochMilli(previous.getEnd()),
                        previous.getLength());
    }
}
