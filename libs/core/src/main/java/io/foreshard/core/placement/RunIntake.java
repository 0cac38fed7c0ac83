package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.placement.habits.DwellTable;
import io.foreshard.core.placement.habits.Timetable;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.observations.RunObservation.PreviousRun;
import io.foreshard.core.placement.prices.AccessCosts;
import io.foreshard.core.placement.prices.HorizonPlan;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.core.placement.rules.RuleStatistics;
import io.foreshard.core.placement.rules.RunIncrement;
import java.time.Duration;

/**
 * Turns the records of an item's runs into accesses, and books them with the virtual placements and the lengths of runs. Every access is booked once, even if
 * records are repeated or lost.
 *
 * @param configured the prices of an item of which nothing was measured
 */
record RunIntake(RegionPrices configured, double moveCostPerMiB, Population population) {

    /** Older records belong to logs that are added once, and say nothing about how soon a rule can follow. */
    private static final long MAX_DELAY_MILLIS = Duration.ofHours(3).toMillis();

    /** Returns how long after an access the planner has learned of it. No rule can follow it sooner, and one that seemed to would beat every forecast. */
    static long delayMillis(long accessMillis, long nowMillis) {
        long age = nowMillis - accessMillis;
        return age > 0 && age <= MAX_DELAY_MILLIS ? age : 0;
    }

    static boolean isOld(long accessMillis, long nowMillis) {
        return nowMillis - accessMillis > MAX_DELAY_MILLIS;
    }

    /** Returns whether the record held anything new. */
    boolean take(ItemPlacement item, RunObservation run, long nowMillis) {
        RunProgress progress = item.run;
        long start = run.start().toEpochMilli();
        long last = run.lastAccess().toEpochMilli();
        if (progress.hasPassed(start, last)) {
            return false;
        }
        item.need.observe(run.answers());
        item.price.measureAccess(run.roundTripsPerAccess());
        reclassify(item);
        long delayMillis = delayMillis(last, nowMillis);
        run.previous().ifPresent(previous -> finish(item, previous, start, nowMillis, delayMillis));
        int region = item.touch(run.region(), nowMillis);
        boolean same = progress.isSameRun(region, start);
        if (same && run.length() <= progress.length()) {
            return false;
        }
        if (same) {
            grow(
                    item,
                    new RunIncrement(region, progress.length(), run.length(), progress.lastMillis(), last),
                    delayMillis);
        } else {
            // A run may have begun before the known one ended. Only its time after that is new.
            long begin = progress.known() ? Math.max(start, progress.lastMillis()) : start;
            if (progress.known()) {
                notePause(item, new Timetable.Pause(progress.region(), region, progress.lastMillis(), begin));
            }
            growFromStart(item, new RunIncrement(region, 0, run.length(), Math.min(begin, last), last), delayMillis);
        }
        progress.set(region, start, last, run.length());
        return true;
    }

    /** A visit with fewer accesses than its move costs, such as that of a nightly job, is not worth moving ahead of. */
    private void notePause(ItemPlacement item, Timetable.Pause pause) {
        if (item.run.isShort(prices(item))) {
            item.timetable.addAfterShortRun(pause, item.run.startMillis());
        } else {
            item.timetable.add(pause);
        }
    }

    /** Books the tail of the previous run, which no record has reported yet. */
    private void finish(
            ItemPlacement item, PreviousRun previous, long nextStartMillis, long nowMillis, long delayMillis) {
        RunProgress progress = item.run;
        long start = previous.start().toEpochMilli();
        long end = previous.end().toEpochMilli();
        if (progress.hasPassed(start, end)) {
            return;
        }
        int region = item.touch(previous.region(), nowMillis);
        if (!progress.isSameRun(region, start)) {
            growFromStart(item, new RunIncrement(region, 0, previous.length(), start, end), delayMillis);
        } else if (previous.length() > progress.length()) {
            grow(
                    item,
                    new RunIncrement(region, progress.length(), previous.length(), progress.lastMillis(), end),
                    delayMillis);
        }
        if (progress.end(region, start, end, previous.length())) {
            // An item's first run began with the log, and not with a visit, so it says nothing about the length of
            // visits.
            if (item.learned.moveInputs.hasFinishedRun()) {
                endVisit(item, region, previous.length(), nextStartMillis - start);
            }
            item.learned.moveInputs.endRun(region, previous.length(), end);
        }
    }

    private void endVisit(ItemPlacement item, int region, long length, long turnMillis) {
        boolean main = region == item.virtual.mainRegion();
        item.dwell.add(main, length, DwellTable.ITEM_FADE);
        if (item.run.endsWithSingleRead()) {
            return;
        }
        item.virtual.endRun(length, turnMillis, prices(item));
        // Short runs end first, so even a few of a contended item would hide the visits that still last.
        if (item.virtual.teaches(statistics(item)) && !item.virtual.isContended()) {
            population.dwell.add(main, length, Population.RUN_FADE);
        }
    }

    /** The time of a run's first access is known exactly. */
    private void growFromStart(ItemPlacement item, RunIncrement run, long delayMillis) {
        book(item, new RunIncrement(run.region(), 0, 1, run.fromMillis(), run.fromMillis()), delayMillis);
        if (run.after() > 1) {
            grow(
                    item,
                    new RunIncrement(run.region(), 1, run.after(), run.fromMillis(), run.untilMillis()),
                    delayMillis);
        }
    }

    /**
     * The analyzer publishes a run at its first access in each window. So if a growth reaches into another hour, all its accesses but the last belong to the
     * hour in which it began. That matters to the rules that have moved in between.
     */
    private void grow(ItemPlacement item, RunIncrement increment, long delayMillis) {
        int region = increment.region();
        long until = increment.untilMillis();
        long hourEnd = HorizonPlan.endOfHour(increment.fromMillis());
        if (increment.count() > 1 && until < hourEnd) {
            book(item, increment, delayMillis);
            return;
        }
        if (increment.count() > 1) {
            book(
                    item,
                    new RunIncrement(
                            region, increment.before(), increment.after() - 1, increment.fromMillis(), hourEnd - 1),
                    delayMillis);
        }
        book(item, new RunIncrement(region, increment.after() - 1, increment.after(), until, until), delayMillis);
    }

    private void book(ItemPlacement item, RunIncrement increment, long delayMillis) {
        AccessCosts prices = prices(item).delayedBy(delayMillis);

        boolean single = SingleReads.isSingle(item, increment, prices);
        boolean afterSingle = !single && item.run.endsWithSingleRead();
        item.run.endWithSingleRead(single);
        if (item.isFirstVisit(increment.region()) && !single) {
            // A report's reads must not make the visitors of new items wait, so such a visit counts once it goes on.
            population.firstVisits.book(afterSingle ? increment.fromStart() : increment);
        }
        if (increment.before() == 0 ? single : afterSingle) {
            population.singleReads.book(increment);
        }
        Region region = item.regions.region(increment.region());
        long untilMillis = increment.untilMillis();
        item.damping.book(region, increment.count(), increment.fromMillis(), untilMillis, untilMillis + delayMillis);
        if (item.need.onlyReads(region)) {
            item.damping.discount(region);
        }
        item.learned.book(increment, prices, statistics(item));
        if (single) {
            item.virtual.bookSingleRead(increment, prices, statistics(item));
        } else if (afterSingle) {
            item.virtual.bookAfterSingleRead(increment, prices, statistics(item));
        } else {
            item.virtual.book(increment, prices, statistics(item));
        }
    }

    /**
     * Puts the item among the items of its price if that has changed much, and takes along what was learned.
     *
     * <p>A change of region costs about an access and a move. If the price falls, past costs shrink in that proportion, or they would outweigh the coming ones. If
     * it rises they do not grow, so one expensive move can outweigh all that cheap ones have gained.
     */
    void reclassify(ItemPlacement item) {
        RuleStatistics former = statistics(item);
        double formerMove = item.price.moveOfClass(configured);
        if (item.price.reclassify(configured, item.prices(configured, moveCostPerMiB))) {
            double weight = Math.min(1, (1 + item.price.moveOfClass(configured)) / (1 + formerMove));
            statistics(item).inherit(former, weight);
            item.learned.restart();
            item.virtual.reprice(weight, prices(item), statistics(item));
        }
    }

    /** Returns what the items of a similar price have shown. */
    RuleStatistics statistics(ItemPlacement item) {
        return population.statisticsOf(item.price.priceClass());
    }

    /** Returns what accesses and moves of this item cost, and how long a move takes. */
    AccessCosts prices(ItemPlacement item) {
        return AccessCosts.of(
                        item.regions,
                        item.prices(configured, moveCostPerMiB),
                        statistics(item).moveMillis())
                .freeFrom(region -> item.need.onlyReads(item.regions.region(region)));
    }
}
