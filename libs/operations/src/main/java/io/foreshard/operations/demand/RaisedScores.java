package io.foreshard.operations.demand;

import io.foreshard.core.Topology;
import io.foreshard.core.mobility.ScoreReason;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionForecast;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the reason for a score that a visit has raised above what its forecasts give. Stateless. */
public final class RaisedScores {

    private RaisedScores() {}

    /** @param score that of the record, or the one that the planner has for the same item */
    public static Optional<String> reasonOf(double score, MobilityScore record, Topology topology) {
        Map<String, Double> demand = record.getForecasts().stream()
                .collect(Collectors.toMap(RegionForecast::getRegion, RegionForecast::getMean, Double::sum));
        return ScoreReason.of(score, record.getHomeRegion(), demand, topology);
    }
}
