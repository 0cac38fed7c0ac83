package io.foreshard.whatif;

import io.foreshard.configuration.DurationText;
import io.foreshard.core.Region;
import io.foreshard.logs.CountryCodes;
import io.foreshard.logs.LogText;
import io.foreshard.logs.Places;
import io.foreshard.runtime.VisibleText;
import io.foreshard.whatif.WhatIfResult.Placement;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Puts into words what a replay assumed and what limits its answer, so that nobody takes it for more than it is. Stateless. */
public final class Notes {

    /** From this ratio on, a fixed rule is clearly cheaper than the planner. */
    private static final double CLEARLY = 1.05;

    /** A note that begins like this casts doubt on the verdict, and is shown in front of it. */
    private static final String WARNING = "Warning: ";

    /** Where the round trips come from. */
    enum Distances {
        GIVEN,
        EQUAL,
        ESTIMATED
    }

    private Notes() {}

    public static String warning(String text) {
        return WARNING + text;
    }

    public static boolean isWarning(String note) {
        return note.startsWith(WARNING);
    }

    static List<String> ofGuesses(List<String> questions) {
        return questions.stream().map(Notes::warning).toList();
    }

    /** @param known the regions that an access or the configuration names */
    static List<String> ofHome(@Nullable Region home, SortedSet<Region> known) {
        return home == null || known.contains(home)
                ? List.of()
                : List.of(WARNING + "--home names " + home + ", which no access and no configuration names, so every"
                        + " access is remote at first. The known regions are " + listed(known) + ".");
    }

    static List<String> ofCountries(CountryCodes codes) {
        if (codes.byRegion().isEmpty()) {
            return List.of();
        }
        String reading = "These values were read as the codes of countries: "
                + codes.byRegion().entrySet().stream()
                        .map(entry -> LogText.listed(entry.getValue()) + " as " + entry.getKey())
                        .collect(Collectors.joining("; "))
                + ".";
        if (codes.others().isEmpty()) {
            return List.of(reading);
        }
        String others = codes.others().stream().map(LogText::quoted).collect(Collectors.joining(", "));
        return List.of(WARNING + reading + " But the same field also has values that were not, such as "
                + VisibleText.of(others) + ". If it holds states or names of your own, assign them to regions, as in"
                + " --alias us-west=CA,WA.");
    }

    private static String listed(SortedSet<Region> regions) {
        return regions.stream().map(Region::name).collect(Collectors.joining(", "));
    }

    static String ofExcluded(long records) {
        return "The mapping leaves out " + WhatIfVerdict.count(records, "request")
                + " with a status of 400 or more, or without its 'only'. To count them, give --count-refused and no --only.";
    }

    static List<String> ofLog(AccessLog log) {
        List<String> notes = new ArrayList<>();
        long skipped = log.skipped().count();
        if (skipped > 0) {
            notes.add("The answer leaves out " + WhatIfVerdict.count(skipped, "row") + ", "
                    + WhatIfVerdict.percent(log.skippedShare())
                    + " of the log, that could not be mapped.");
        }
        long excluded = log.skipped().excluded();
        if (excluded > 0) {
            notes.add((excluded > log.accesses().size() ? WARNING : "") + ofExcluded(excluded));
        }
        if (log.skipped().files() > 0) {
            notes.add(WARNING + "the answer leaves out "
                    + WhatIfVerdict.count(log.skipped().files(), "file") + " that could not be read as a log.");
        }
        if (log.endMillis() - log.startMillis() < Duration.ofDays(1).toMillis()) {
            notes.add(
                    "The log covers less than a day. Customers travel over days, so a longer log gives a better answer.");
        }
        return notes;
    }

    /** @param all the regions of the accesses, and the home */
    static List<String> ofDistances(SortedSet<Region> used, SortedSet<Region> all, Distances distances) {
        String from = "The accesses come from " + listed(used) + ".";
        if (all.size() == 1) {
            return List.of(from);
        }
        List<String> unknown = all.stream()
                .map(Region::name)
                .filter(name -> !Places.isCloud(name))
                .toList();
        String remedy = "; --rtt gives your own round trips.";
        return switch (distances) {
            case GIVEN -> List.of(from);
            case EQUAL -> List.of(from + " Any two regions are assumed to be 100 ms apart" + remedy);
            case ESTIMATED ->
                unknown.isEmpty()
                        ? List.of(from + " Their distances are estimated from their positions" + remedy)
                        : List.of(
                                from,
                                WARNING
                                        + "these places are unknown, and are assumed to be 100 ms apart from all others: "
                                        + LogText.listed(unknown) + remedy);
        };
    }

    private static String ofWaiting(Assumptions assumptions) {
        double count = assumptions.roundTripsPerAccess();
        String roundTrips = count == 1
                ? "one round trip"
                : BigDecimal.valueOf(count).stripTrailingZeros().toPlainString() + " round trips";
        Duration move = assumptions.moveDuration();
        return "A remote access waits for " + roundTrips + ", and a move takes "
                + (move.isZero() ? "no time" : DurationText.format(move))
                + ". --round-trips and --move-duration change that.";
    }

    static List<String> ofModel(AccessLog log, WhatIfResult result, Assumptions assumptions, boolean hasCopies) {
        List<String> notes = new ArrayList<>();
        Placement planned = result.placements().get(0);
        Double ratio = planned.overBestRule();
        if (log.hasRecordsWithoutItem()) {
            notes.add(
                    "Unlike Foreshard, placing once, the fixed rules and the optimum follow every record without an item; --without-item reject compares them on equal terms.");
        } else if (ratio != null && !hasCopies && ratio > CLEARLY) {
            notes.add("Foreshard costs " + WhatIfVerdict.percent(ratio - 1)
                    + " more than the fixed rule that turned out to be the best for this log.");
        }
        Region home = assumptions.home();
        SortedSet<Region> regions = log.regions();

        notes.add(
                home == null
                        ? "Each item starts in the region of its first access. If all your data is in one region today, give --home."
                        : "All data starts in " + home
                                + (regions.contains(home) ? "." : ", from where no access comes."));
        notes.add(ofWaiting(assumptions));
        notes.add(
                assumptions.logDelay().isZero()
                        ? "The log reaches the planner immediately; --log-delay changes that."
                        : "The log reaches the planner after " + DurationText.format(assumptions.logDelay()) + ".");
        notes.add(
                hasCopies
                        ? "Copies answer the reads of keys that may be stale, which the sidecar does only for those in sidecar.boundedKeys. The figures of the rules and the customers count such reads as remote."
                        : "No cache or copy answers a read, since reads are strict by default. If keys may be stale, name them in sidecar.boundedKeys of --config, or give --data keys for all.");
        if (!hasCopies && assumptions.roundTripsPerAccess() == 1) {
            notes.add(
                    "A request to tables usually takes several round trips, so moves pay sooner; --data tables assumes that.");
        }
        if (hasCopies && !log.hasWrites()) {
            notes.add(WARNING
                    + "the log shows no writes, so copies look better than they are; --operation names the field.");
        }
        return notes;
    }
}
