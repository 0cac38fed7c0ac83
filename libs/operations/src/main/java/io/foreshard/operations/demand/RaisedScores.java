package io.foreshard.operations.demand;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.mobility.ScoreReason;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionForecast;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the reason for a score that a visit has raised above what its forecasts give, or that the floor of demand has lowered. Stateless. */
public final class RaisedScores {

    private RaisedScores() {}

    /** Returns the regions and their distances, with placeholders for the partitions, because a configuration for the analyzer alone has none. */
    public static Topology distancesOf(ForeshardConfiguration configuration) {
        List<Region> regions = configuration.regions();
        Map<PartitionId, Region> placeholders = regions.stream()
                .collect(Collectors.toMap(region -> new PartitionId("p" + regions.indexOf(region)), region -> region));
        return new Topology(regions, configuration.roundTripsOrAssumed(), placeholders);
    }

    /** @param score that of the record, or the one that the planner has for the same item */
    public static Optional<String> reasonOf(double score, MobilityScore record, Topology topology) {
        Map<String, Double> demand = record.getForecasts().stream()
                .collect(Collectors.toMap(RegionForecast::getRegion, RegionForecast::getMean, Double::sum));
        return ScoreReason.of(score, record.getHomeRegion(), demand, topology);
    }
}
