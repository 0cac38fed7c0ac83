package io.foreshard.benchmarks.placement;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.foreshard.runtime.TextTable;
import io.foreshard.whatif.WhatIfResult;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;

/**
 * The result of {@link PlacementBenchmark}.
 *
 * @param thresholdPlacement stands apart as in what-if's answer, since programs read the other placements by position
 * @param servedAhead by the name of the placement
 */
record PlacementFigures(
        @JsonUnwrapped WhatIfResult result,
        WhatIfResult.Placement thresholdPlacement,
        Map<String, ServedArrivals> servedAhead) {

    private static final String FOLLOWING = "follow the last access";

    static WhatIfResult.Placement named(String name, WhatIfResult result) {
        return result.placements().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    void printArrivals(PrintWriter out) {
        TextTable table = new TextTable(
                "arrivals served ahead", "over all", "from the fourth week on", "moves", "moves of following");
        servedAhead.forEach((name, served) -> table.add(
                name, describe(served.all()), describe(served.fromFourthWeek()), moves(name), moves(FOLLOWING)));
        table.print(out);
    }

    private String moves(String name) {
        return String.format(Locale.ROOT, "%,d", named(name, result).moves());
    }

    private static String describe(ServedArrivals.AheadCount count) {
        Double share = count.share();
        return share == null
                ? "no arrivals"
                : String.format(Locale.ROOT, "%.1f %% of %,d", 100 * share, count.arrivals());
    }
}
