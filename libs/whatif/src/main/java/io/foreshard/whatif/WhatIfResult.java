package io.foreshard.whatif;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a log would have cost under each placement. Costs are in mean round trips between two regions.
 *
 * @param trace name of the log
 * @param moveCost price of a move
 * @param roundTripsPerAccess how many round trips a remote access waits for
 * @param meanRoundTripMs length of a mean round trip
 * @param optimum the least possible cost if the future were known
 * @param placements the policies asked about, then the fixed rules
 */
public record WhatIfResult(
        String trace,
        long accesses,
        long items,
        double days,
        double moveCost,
        double roundTripsPerAccess,
        double meanRoundTripMs,
        double optimum,
        List<Placement> placements) {

    static final String FORESHARD = "Foreshard";
    public static final String THRESHOLD = "Foreshard with the policy threshold";

    private static final String OPTIMUM = "optimum (knows the future)";

    /**
     * One placement.
     *
     * @param policy whether it is one of the policies asked about
     * @param remoteShare share of accesses that paid a round trip
     * @param waitingMs how long its remote accesses waited in all
     * @param overOptimum its cost over the optimum's; null if that is 0
     * @param overBestRule its cost over that of the best fixed rule; null if that is 0
     */
    public record Placement(
            String name,
            boolean policy,
            long remote,
            double remoteShare,
            double waitingMs,
            long moves,
            double cost,
            @Nullable Double overOptimum,
            @Nullable Double overBestRule,
            List<Timeline.Step> timeline) {

        /** Its name for people: a policy is called by its file, which does not say that it is Foreshard's. */
        @JsonProperty
        public String label() {
            return policy && !name.startsWith(FORESHARD) ? FORESHARD + ", " + name : name;
        }
    }

    /** Returns this result without the placement at an index. */
    WhatIfResult without(int index) {
        List<Placement> others = new ArrayList<>(placements);
        others.remove(index);
        return withPlacements(others);
    }

    /** Returns this result with a further policy after its own. */
    WhatIfResult withPolicy(Placement policy) {
        List<Placement> all = new ArrayList<>(placements);
        all.add((int) placements.stream().filter(Placement::policy).count(), policy);
        return withPlacements(all);
    }

    private WhatIfResult withPlacements(List<Placement> others) {
        return new WhatIfResult(
                trace, accesses, items, days, moveCost, roundTripsPerAccess, meanRoundTripMs, optimum, others);
    }

    /** As a table. */
    public void print(PrintWriter out) {
        print(out, true);
    }

    /** @param severalRegions false if there is only one region, and thus no round trip whose length could be given */
    void print(PrintWriter out, boolean severalRegions) {
        out.printf(
                Locale.ROOT,
                "%s of %s in %s; a move costs %s round trips%s%n",
                WhatIfVerdict.count(accesses, "access"),
                WhatIfVerdict.count(items, "item"),
                days < 1
                        ? WhatIfVerdict.duration(days * Duration.ofDays(1).toMillis())
                        : String.format(Locale.ROOT, "%.1f days", days),
                moveCost,
                severalRegions ? String.format(Locale.ROOT, " of %.0f ms", meanRoundTripMs) : "");
        int width =
                placements.stream().mapToInt(one -> one.label().length()).max().orElse(0);
        String row = "%-" + Math.max(width, OPTIMUM.length()) + "s %10s %11s %9s %12s %15s %15s%n";
        out.printf(row, "", "remote", "waiting", "moves", "cost", "over optimum", "over best rule");
        for (Placement one : placements) {
            out.printf(
                    row,
                    one.label(),
                    WhatIfVerdict.percent(one.remoteShare()),
                    WhatIfVerdict.duration(one.waitingMs()),
                    String.format(Locale.ROOT, "%,d", one.moves()),
                    String.format(Locale.ROOT, "%,.0f", one.cost()),
                    ratio(one.overOptimum()),
                    ratio(one.overBestRule()));
        }
        String least = String.format(Locale.ROOT, "%,.0f", optimum);
        out.printf(row, OPTIMUM, "", "", "", least, "1.00", "");
        out.flush();
    }

    private static String ratio(@Nullable Double ratio) {
        return ratio == null ? "-" : String.format(Locale.ROOT, "%.2f", ratio);
    }
}
