package io.foreshard.stack.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.CostConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.stack.demo.DemoResult.Placement;
import io.foreshard.stack.demo.DemoResult.Prefetch;
import io.foreshard.whatif.Access;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Six accesses of one item of 100 bytes, counted by hand: a copy is held for 10 ms, a move takes 50 ms, pauses the item for 60 ms and costs 1.5 round trips. */
class PlacementsTest {

    private static final Region A = new Region("a");
    private static final Region B = new Region("b");
    private static final ItemId ITEM = new ItemId("c", "i");
    private static final double GIB = 1 << 30;

    private final List<Observation> seen = new ArrayList<>();
    private final List<ServedAccess> served = new ArrayList<>();
    private final Placements placements;
    private final DemoEvidence evidence;
    private final Placements.Rules rules;

    PlacementsTest() {
        access(0, A, false, 5);
        access(100, B, false, 101);
        access(105, B, false, 1);
        access(120, B, true, 104);
        access(200, B, false, 110);
        access(300, A, false, 99);
        ItemId other = new ItemId("other", "i");
        access(50, other, A, false, 500);
        List<MoveObserved> moves = List.of(
                new MoveObserved(ITEM, "b", "COOLDOWN", "", 150, 100, 60_000),
                new MoveObserved(other, "b", "COOLDOWN", "", 60, 10, 60_000),
                new MoveObserved(other, "a", "COOLDOWN", "", 70, 20, 0));
        NavigableMap<Long, Prefetch> prefetches =
                new TreeMap<>(Map.of(0L, new Prefetch(3, 0, 0, 0, 0), 300L, new Prefetch(5, 1, 0, 1, 0)));
        Topology topology = new Topology(
                List.of(A, B),
                Map.of(A, Map.of(B, Duration.ofMillis(100))),
                Map.of(new PartitionId("a-1"), A, new PartitionId("b-1"), B));
        evidence = new DemoEvidence(1, 0, 0, served, seen, moves, prefetches);
        rules = new Placements.Rules(topology, new CostConfiguration(Map.of(A, Map.of(B, 2.0))), 10, 1.5, 1);
        placements = new Placements(evidence, rules, "c"::equals);
    }

    /** The accesses at 100 and 120 come before the move, the one at 200 in its pause, and the one at 300 from the old region. */
    @Test
    void theRunIsCountedByItsMovesAndTheirPauses() {
        check(4, 1, 2 + 2, 100 + 100 + 100 + 100 + 2 * 100, placements.measured());
    }

    @Test
    void theStoryHasEveryRequestAndEveryHome() {
        Story story = placements.story(ITEM);
        assertEquals(
                List.of(false, true, false, true, true, true),
                story.requests().stream().map(Story.Request::remote).toList());
        assertEquals(List.of(new Story.Home(0, "a"), new Story.Home(150 / 3.6e6, "b")), story.homes());
    }

    @Test
    void onlyRequestsThatShouldHaveBeenQuickShowAnOverload() {
        assertEquals(new DemoResult.Load(3 / 6.0, 0, 0.05, false), placements.load());
    }

    @Test
    void dataThatStaysIsReadFromAfarUnlessACopyIsHeld() {
        check(3, 0, 2, 300, placements.firstRegion());
    }

    @Test
    void followingTheLastAccessTakesAndPausesAsLongAsTheMovesOfTheRun() {
        check(4, 1, 2, 300 + 100, placements.followLast());
    }

    @Test
    void theOptimumMovesBeforeTheAccess() {
        check(1, 1, 1, 100 + 100, placements.optimum());
    }

    @Test
    void aDistantReadThatACopyHasAnsweredHasNotWaited() {
        access(400, A, false, 2);
        Placements withCopy = new Placements(evidence, rules, "c"::equals);
        assertEquals(4 / 7.0, withCopy.measured().paidRoundTripShare(), 1e-9);
    }

    private static void check(int paid, long moves, long reads, long bytes, Placement found) {
        assertEquals(paid / 6.0, found.paidRoundTripShare(), 1e-9);
        assertEquals(moves, found.moves());
        assertEquals(reads, found.crossRegionReads());
        assertEquals(bytes, found.crossRegionBytes());
        assertEquals(2 * bytes / GIB, found.costUsd(), 1e-15);
    }

    private void access(long at, Region region, boolean write, long latencyMillis) {
        access(at, ITEM, region, write, latencyMillis);
    }

    private void access(long at, ItemId item, Region region, boolean write, long latencyMillis) {
        seen.add(new Observation(new Access(at, item, region, write), latencyMillis * 1_000_000, 0, true));
        served.add(new ServedAccess(at, item, region.name(), write ? 0 : 100, false));
    }
}
