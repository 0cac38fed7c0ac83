package io.foreshard.core.placement;

import static io.foreshard.core.placement.Fixture.AP;
import static io.foreshard.core.placement.Fixture.EU;
import static io.foreshard.core.placement.Fixture.START;
import static io.foreshard.core.placement.Fixture.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.core.mobility.AccessFacts;
import io.foreshard.core.mobility.AnalyzerOptions;
import io.foreshard.core.mobility.ItemAnalyzer;
import io.foreshard.core.mobility.ItemState;
import io.foreshard.core.mobility.PopulationProfile;
import io.foreshard.core.mobility.RunChange;
import io.foreshard.core.placement.ShippedLog.Delivery;
import io.foreshard.core.placement.ShippedLog.Line;
import io.foreshard.core.placement.ShippedLog.Shipper;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.observations.RunObservation.PreviousRun;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Analyzer and planner with the shipped defaults on logs that do not arrive in the order of time. The item begins in eu. */
class UnorderedLogsTest {

    private static final List<Region> REGIONS = List.of(EU, US, AP);
    private static final int CUSTOMERS = 100;

    /** One item in analyzer and planner. A move takes effect when it is decided. */
    private static final class Loop {
        private final ItemAnalyzer analyzer = new ItemAnalyzer(AnalyzerOptions.defaults());
        private final PopulationProfile profile = new PopulationProfile();
        private final Fixture planner = new Fixture(Fixture.SETTINGS);
        private final List<RunObservation> published = new ArrayList<>();
        private ItemState state = new ItemState();
        private int moves;
        private long movedMillis;

        Loop deliver(List<Delivery> deliveries) {
            for (Delivery delivery : deliveries) {
                AccessFacts facts = analyzer.onAccesses(state, delivery.accesses(), profile);
                boolean remote = !delivery.accesses().region().equals(home());
                List<RunChange> runs = facts.runs().isEmpty()
                        ? analyzer.progress(state, delivery.accesses(), remote).stream()
                                .toList()
                        : facts.runs();
                runs.forEach(run -> decide(RunObservation.of(run, 1), delivery.arrivalMillis()));
            }
            return this;
        }

        void decide(RunObservation run, long millis) {
            published.add(run);
            Instant now = at(millis);
            int made = planner.execute(planner.decider.onRun(planner.item, run, now), now)
                    .size();
            moves += made;
            movedMillis = made > 0 ? millis : movedMillis;
        }

        Region home() {
            return planner.item.homeRegion();
        }
    }

    private static Instant at(long millis) {
        return START.plusMillis(millis);
    }

    private static List<Line> every(long stepMillis, Region region, long fromMillis, long untilMillis) {
        return Stream.iterate(fromMillis, millis -> millis < untilMillis, millis -> millis + stepMillis)
                .map(millis -> new Line(region, millis))
                .toList();
    }

    private static List<Line> byTime(List<List<Line>> parts) {
        return parts.stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparingLong(Line::millis))
                .toList();
    }

    private static List<Delivery> arriving(long arrivalMillis, List<Line> lines) {
        return lines.stream()
                .map(line -> ShippedLog.delivery(arrivalMillis, line))
                .toList();
    }

    @Test
    void two_swapped_records_do_not_strand_a_customer() {
        Loop loop = new Loop()
                .deliver(ShippedLog.sorted(every(10, EU, 0, 10_000)))
                .deliver(arriving(20_000, List.of(new Line(AP, 17_000), new Line(EU, 19_000), new Line(US, 18_000))))
                .deliver(ShippedLog.sorted(every(40, US, 28_000, 40_000)));
        assertEquals(US, loop.home());
        assertTrue(loop.movedMillis < 30_000, "moved at " + loop.movedMillis);
    }

    @Test
    void old_lines_count_as_demand_but_neither_pull_the_data_away_nor_delay_a_real_move() {
        Loop loop = new Loop()
                .deliver(ShippedLog.sorted(every(10_000, EU, 0, 500_001)))
                .deliver(arriving(501_000, every(1000, AP, 100_000, 130_000)));
        assertEquals(0, loop.moves);
        assertEquals(81, loop.state.accesses());
        assertEquals(Optional.of(at(500_000).toEpochMilli()), loop.state.lastAccessMillis());

        loop.deliver(ShippedLog.sorted(List.of(new Line(US, 502_000))));
        assertEquals(US, loop.home());
    }

    @Test
    void old_lines_do_not_lengthen_a_later_visit_from_their_region() {
        Loop loop = new Loop()
                .deliver(ShippedLog.sorted(every(10_000, EU, 0, 500_001)))
                .deliver(ShippedLog.sorted(List.of(new Line(AP, 501_000))))
                .deliver(arriving(502_000, every(1000, AP, 100_000, 130_000)));
        assertEquals(1, loop.state.currentRun().orElseThrow().length());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1000, 5000, 9000})
    void two_regions_whose_shippers_flush_every_ten_seconds_do_not_make_the_data_commute(long phaseMillis) {
        List<Line> lines = byTime(List.of(every(1000, EU, 0, 600_000), every(1000, US, 500, 600_000)));
        Map<Region, Shipper> shippers =
                Map.of(EU, new Shipper(10_000, 0, 0, 0), US, new Shipper(10_000, phaseMillis, 0, 0));
        int sorted = new Loop().deliver(ShippedLog.sorted(lines)).moves;
        Loop shipped = new Loop().deliver(ShippedLog.shipped(lines, shippers, 1));
        assertTrue(shipped.moves <= sorted + 2, shipped.moves + " moves against " + sorted);
        // A planner that has learned from other items to follow visits would follow every long run.
        List<Long> lengths = shipped.published.stream()
                .filter(run -> run.start().isAfter(at(30_000)))
                .map(RunObservation::length)
                .distinct()
                .toList();
        assertEquals(List.of(1L), lengths, "the regions take turns");
    }

    /** A first batch that ends before the other region begins overlaps nothing, and so looks like a visit. */
    @Test
    void a_short_first_batch_costs_a_shared_item_one_more_way_there_and_back_at_most() {
        List<Line> lines = byTime(List.of(every(200, US, 0, 600_000), every(200, EU, 100, 600_000)));
        Map<Region, Shipper> shippers = Map.of(US, new Shipper(10_000, 50, 0, 0), EU, new Shipper(1000, 0, 0, 0));
        Loop loop = new Loop().deliver(ShippedLog.shipped(lines, shippers, 1));
        assertTrue(loop.moves <= 4, loop.moves + " moves");
        assertTrue(loop.movedMillis < 60_000, "moved at " + loop.movedMillis);
    }

    @Test
    void an_item_goes_to_the_region_that_uses_it_most_although_that_region_is_always_late() {
        List<Line> lines = byTime(List.of(every(20_000, EU, 0, 900_000), every(100, US, 50, 900_000)));
        Map<Region, Shipper> shippers = Map.of(EU, Shipper.PUNCTUAL, US, new Shipper(1, 0, 30_000, 0));
        assertEquals(
                US, new Loop().deliver(ShippedLog.shipped(lines, shippers, 1)).home());
    }

    @Test
    void a_customer_does_not_wait_for_the_late_log_of_the_region_that_it_has_left() {
        List<Line> lines = byTime(List.of(every(1000, EU, 0, 100_000), every(1000, US, 100_000, 200_000)));
        Map<Region, Shipper> shippers = Map.of(EU, new Shipper(10_000, 0, 40_000, 0), US, Shipper.PUNCTUAL);
        Loop loop = new Loop().deliver(ShippedLog.shipped(lines, shippers, 1));
        assertEquals(List.of(US, 1, 100_000L), List.of(loop.home(), loop.moves, loop.movedMillis));
    }

    @Test
    void accesses_that_are_still_waiting_survive_a_restore_and_count_when_the_window_ends() {
        Loop loop = new Loop()
                .deliver(ShippedLog.sorted(every(1000, EU, 0, 20_001)))
                .deliver(arriving(21_000, List.of(new Line(AP, 10_000))))
                .deliver(ShippedLog.sorted(every(100, US, 22_000, 25_000)));
        assertEquals(EU, loop.home());

        loop.state = ItemState.fromBytes(loop.state.toBytes());
        assertEquals(Optional.of(at(24_900).toEpochMilli()), loop.state.lastAccessMillis());
        List<RunChange> released =
                loop.analyzer.releaseRuns(loop.state, at(3_600_000).toEpochMilli());
        assertEquals(30, released.get(0).run().length());
        released.forEach(run -> loop.decide(RunObservation.of(run, 1), 3_600_000));
        assertEquals(US, loop.home());
    }

    /** The records are those that the analyzer of release 0.3 publishes after two swapped accesses. */
    @Test
    void a_customer_who_is_stranded_in_stored_state_recovers_with_the_next_record_of_its_run() {
        Loop loop = new Loop();
        RunObservation atHome = new RunObservation(EU, at(19_000), at(19_000), 1, null);
        PreviousRun before = new PreviousRun(EU, at(19_000), at(19_000), 1);
        loop.decide(atHome, 20_000);
        loop.decide(new RunObservation(US, at(18_000), at(18_000), 1, before), 20_000);
        assertEquals(EU, loop.home());

        loop.decide(new RunObservation(US, at(18_000), at(3_600_000), 4900, before), 3_600_000);
        assertEquals(US, loop.home());

        loop.decide(atHome, 3_601_000);
        loop.decide(new RunObservation(US, at(18_000), at(3_602_000), 4901, before), 3_602_000);
        assertEquals(1, loop.moves);
        assertEquals(4902, loop.planner.item.virtual.visits(), 1, "every access is booked once");
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void delays_batches_and_repeats_strand_nobody_and_cause_few_more_moves(boolean countedTogether) {
        int sorted = 0;
        int shipped = 0;
        for (long seed = 1; seed <= CUSTOMERS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Line> lines = new ArrayList<>(travels(random));
            long settledMillis = lines.getLast().millis() + 1;
            Region last = REGIONS.get(random.nextInt(REGIONS.size()));
            lines.addAll(every(250, last, settledMillis, settledMillis + 120_000));
            Map<Region, Shipper> shippers = new HashMap<>();
            REGIONS.forEach(region -> shippers.put(region, Shipper.random(random, 10_000)));
            List<Delivery> deliveries = ShippedLog.shipped(lines, shippers, seed);

            Loop loop = new Loop().deliver(countedTogether ? ShippedLog.countedTogether(deliveries) : deliveries);

            assertEquals(last, loop.home(), "seed " + seed);
            assertFalse(loop.movedMillis > settledMillis + 60_000, "seed " + seed + " took over a minute");
            assertEquals(deliveries.size(), loop.state.accesses(), "seed " + seed);
            shipped += loop.moves;
            sorted += new Loop().deliver(ShippedLog.sorted(lines)).moves;
        }
        assertTrue(shipped <= 1.2 * sorted + 2 * CUSTOMERS, shipped + " moves against " + sorted);
    }

    /** Returns six stays of up to five minutes. In each, one region or two use the item, at rates between 0.2 and 5 per second. */
    private static List<Line> travels(SplittableRandom random) {
        List<List<Line>> parts = new ArrayList<>();
        long fromMillis = 0;
        for (int stay = 0; stay < 6; stay++) {
            long untilMillis = fromMillis + random.nextLong(20_000, 300_000);
            int first = random.nextInt(REGIONS.size());
            int regions = 1 + random.nextInt(2);
            for (int i = 0; i < regions; i++) {
                List<Line> lines = new ArrayList<>();
                double meanMillis = 200 * Math.pow(25, random.nextDouble());
                for (long millis = fromMillis;
                        millis < untilMillis;
                        millis += 1 + (long) (meanMillis * random.nextExponential())) {
                    lines.add(new Line(REGIONS.get((first + i) % REGIONS.size()), millis));
                }
                parts.add(lines);
            }
            fromMillis = untilMillis;
        }
        return byTime(parts);
    }
}
