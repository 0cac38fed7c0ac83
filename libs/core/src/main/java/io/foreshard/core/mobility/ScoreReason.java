package io.foreshard.core.mobility;

import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Says why a score differs from what the forecasts beside it suggest. Pure functions.
 */
public final class ScoreReason {

    /** A smaller difference may not show in two decimals. */
    private static final double MIN_DIFFERENCE = 0.01;

    private static final double ROUNDING = 1e-12;

    private static final String BELOW_FLOOR = "set to 0 because fewer accesses are forecast than analyzer.demandFloor";

    private ScoreReason() {}

    private record Visit(Region region, long accesses) {}

    /**
     * Returns a phrase such as "raised from 0.28 by a visit: the last 10 accesses came from us-east". It is empty if the forecasts give the score, and if
     * no visit does.
     *
     * @param score as it was published, without rounding
     * @param demand the mean of each of the score's forecasts, by the name of its region
     */
    public static Optional<String> of(double score, String homeRegion, Map<String, Double> demand, Topology topology) {
        Optional<Region> home = topology.regions().stream()
                .filter(region -> region.name().equals(homeRegion))
                .findFirst();
        List<Region> regions = topology.regions().stream()
                .filter(region -> demand.containsKey(region.name()))
                .toList();
        if (home.isEmpty() || regions.size() < demand.size()) {
            return Optional.empty();
        }
        double total = 0;
        double remote = 0;
        for (Region region : regions) {
            double mean = demand.getOrDefault(region.name(), 0.0);
            total += mean;
            remote += topology.remoteness(home.get(), region) * mean;
        }
        double share = total > 0 ? remote / total : 0;
        if (score == 0 && share >= MIN_DIFFERENCE) {
            return Optional.of(BELOW_FLOOR);
        }
        List<Visit> visits = regions.stream()
                .flatMap(region -> visitWith(score, region, topology.remoteness(home.get(), region)).stream())
                .toList();
        if (visits.isEmpty() || Math.abs(score - share) < MIN_DIFFERENCE) {
            return Optional.empty();
        }
        // Only demand below the floor, which scores 0, leaves a score below the share.
        return Optional.of(phrase(score > share ? share : 0, visits));
    }

    private static Optional<Visit> visitWith(double score, Region region, double remoteness) {
        long length = MobilityScore.runLengthOf(remoteness, score);
        return length > 0 && Math.abs(MobilityScore.ofRun(remoteness, length) - score) < ROUNDING
                ? Optional.of(new Visit(region, length))
                : Optional.empty();
    }

    /** Regions at the same distance give the same score, and then none is named. */
    private static String phrase(double ofForecasts, List<Visit> visits) {
        String raised = String.format(Locale.ROOT, "raised from %.2f by a visit", ofForecasts);
        if (visits.size() > 1) {
            return raised + " from another region";
        }
        Visit visit = visits.get(0);
        String accesses =
                visit.accesses() == 1 ? "access" : String.format(Locale.ROOT, "%,d accesses", visit.accesses());
        return raised + ": the last " + accesses + " came from " + visit.region();
    }
}
