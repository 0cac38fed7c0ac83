package io.foreshard.core.placement;

import static io.foreshard.core.placement.Fixture.AP;
import static io.foreshard.core.placement.Fixture.EU;
import static io.foreshard.core.placement.Fixture.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.mobility.Accesses;
import io.foreshard.core.mobility.AnswerCounts;
import io.foreshard.core.mobility.AnswerTally;
import io.foreshard.core.placement.PlacementDecision.Move;
import io.foreshard.core.placement.observations.MigrationOutcome;
import io.foreshard.core.placement.observations.RunObservation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One bounded read from afar gets a settled key a shadow at most. The planner has the shipped defaults, and a confident move takes effect immediately. */
class SingleReadsTest {

    private final Fixture planner = new Fixture(Fixture.SETTINGS);
    private final List<Move> moves = new ArrayList<>();
    private Instant now = Fixture.START;
    private int keys;
    private PlacementDecider decider = planner.decider;

    @Test
    void aSingleReadGetsAShadowForTenMinutes() {
        settled().read(US);

        assertEquals(List.of(Verdict.PROBATION), verdicts());
        assertEquals(US, moves.get(0).target());
        assertEquals(now.plus(Duration.ofMinutes(10)), moves.get(0).deadline());
    }

    @Test
    void aWriteNeedsNoProbation() {
        settled().write(US);

        assertEquals(List.of(Verdict.CONFIDENT), verdicts());
        assertFalse(moves.get(0).confirms());
    }

    /** The second access may come before the shadow is there to count it. */
    @Test
    void furtherUseMakesTheMoveCertain() {
        Key key = settled();
        key.read(US);
        key.read(US);

        assertEquals(List.of(Verdict.PROBATION, Verdict.CONFIDENT), verdicts());
        assertEquals(List.of(false, true), moves.stream().map(Move::confirms).toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"DROPPED", "REFUSED"})
    void anUnusedShadowIsNotAskedForAgainAndDelaysNoVisitor(MigrationOutcome.Kind end) {
        Key key = settled();
        key.read(US);
        now = now.plus(Duration.ofMinutes(10));
        decider.onMigrationOutcome(key.item, new MigrationOutcome(US, end, now), now);
        key.take(decider.onTick(key.item, now));
        assertEquals(List.of(Verdict.PROBATION), verdicts());

        key.write(US);

        assertEquals(US, key.item.homeRegion());
    }

    @Test
    void aReportGetsFewShadowsAndNoMove() {
        List<Key> all = report(1000);

        assertEquals(0, count(Verdict.CONFIDENT));
        assertTrue(count(Verdict.PROBATION) <= 20, moves.size() + " shadows");
        PlacementExplanation last =
                new PlacementExplainer(Fixture.SETTINGS, planner.constraints, decider).of(all.get(999).item, now);
        assertEquals("only single reads have come from us, and a copy there answers those", last.reason());
    }

    @Test
    void aReportTeachesNoPatienceWithVisitors() {
        report(1000).forEach(key -> key.write(EU));

        Key writer = settled();
        writer.write(US);
        Key reader = settled();
        reader.read(US);
        reader.read(US);

        assertEquals(US, writer.item.homeRegion());
        assertEquals(US, reader.item.homeRegion());
    }

    @Test
    void aReportOverKeysWithoutAHistoryDelaysNoVisitorOfSuchAKey() {
        Stream.generate(Key::new).limit(100).forEach(key -> key.read(US));
        Key visited = new Key();

        visited.write(US);

        assertEquals(US, visited.item.homeRegion());
        assertEquals(1, count(Verdict.CONFIDENT));
    }

    @Test
    void shadowsComeBackWhenSingleReadsAreFollowedByUseAgain() {
        report(1000);
        for (int visitor = 0; visitor < 20; visitor++) {
            Key key = settled();
            key.read(US);
            key.write(US, 20);
        }
        moves.clear();

        settled().read(US);

        assertEquals(List.of(Verdict.PROBATION), verdicts());
    }

    /** With writes between them, the reads look like a habit. Without any, they look like one long run. Slow answers make a move look cheap. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 20})
    void aNightlyReportNeverMovesAKey(int writesPerDay) {
        planner.roundTripsPerAccess = 5;
        Key key = settled();
        key.item.score = 0.5;
        for (int day = 1; day <= 30; day++) {
            key.waitUntil(Fixture.START.plus(Duration.ofDays(day)));
            key.read(US);
            key.waitUntil(now.plus(Duration.ofHours(9)));
            key.write(EU, writesPerDay);
        }

        assertEquals(0, count(Verdict.CONFIDENT), moves::toString);
    }

    @Test
    void onlyARegularVisitorIsFollowedAfterItsFirstRead() {
        Key key = settled();
        for (Region region : List.of(US, EU, US, EU)) {
            key.waitUntil(now.plus(Duration.ofHours(5)));
            key.write(region, 20);
        }
        key.waitUntil(now.plus(Duration.ofMinutes(5)));
        moves.clear();

        key.read(US);
        key.write(US);
        key.read(AP);

        assertEquals(List.of(Verdict.CONFIDENT, Verdict.PROBATION), verdicts());
    }

    @ParameterizedTest
    @CsvSource({"1,0", "0,1"})
    void aNightlyJobDoesNotStopTheMorningsMoveAhead(int reads, int writes) {
        Key key = settled();
        for (int day = 0; day < 28; day++) {
            Instant midnight = Fixture.START.plus(Duration.ofDays(day));
            key.waitUntil(midnight.plus(Duration.ofHours(2)));
            key.access(AP, reads, writes);
            key.item.score = 0.5;
            key.waitUntil(midnight.plus(Duration.ofHours(9)));
            assertTrue(day < 14 || key.item.homeRegion().equals(US), "day " + day);
            key.write(US, 30);
            key.waitUntil(midnight.plus(Duration.ofHours(19)));
            key.write(EU, 30);
        }
    }

    @Test
    void whatAReportHasShownIsStored() {
        report(100);

        assertTrue(
                Population.fromBytes(planner.population.toBytes()).singleReads.probabilityOfSecondAccess() < 0.2);
    }

    private List<Key> report(int count) {
        List<Key> all = Stream.generate(this::settled).limit(count).toList();
        all.forEach(key -> key.read(US));
        return all;
    }

    private Key settled() {
        Key key = new Key();
        key.write(EU, 3);
        return key;
    }

    private List<Verdict> verdicts() {
        return moves.stream().map(Move::verdict).toList();
    }

    private int count(Verdict verdict) {
        return Collections.frequency(verdicts(), verdict);
    }

    /** A key behind sidecars. Its state is stored and read again after each decision, as in the job. */
    private final class Key {

        private ItemPlacement item =
                ItemPlacement.create(new ItemId("c" + keys++, "profile"), new Home(Fixture.partition(EU), 1), EU, now);
        private AnswerTally answers = AnswerTally.EMPTY;
        private @Nullable RunObservation run;

        void read(Region from) {
            access(from, 1, 0);
        }

        void write(Region from) {
            access(from, 0, 1);
        }

        void write(Region from, int times) {
            IntStream.range(0, times).forEach(time -> write(from));
        }

        void waitUntil(Instant end) {
            while (now.isBefore(end)) {
                now = decider.nextTick(item, now).filter(end::isAfter).orElse(end);
                take(decider.onTick(item, now));
            }
        }

        private void access(Region from, int reads, int writes) {
            now = now.plusSeconds(1);
            int far = from.equals(item.homeRegion()) ? 0 : 1;
            answers = answers.plus(
                    new Accesses(from, now.toEpochMilli(), now.toEpochMilli(), reads, writes),
                    new AnswerCounts(0, 0, 1 - far, far, reads),
                    far > 0);
            run = next(from).with(answers);
            take(decider.onRun(item, run, now));
        }

        private RunObservation next(Region from) {
            if (run == null) {
                return new RunObservation(from, now, now, 1, null, planner.roundTripsPerAccess);
            }
            if (run.region().equals(from)) {
                return new RunObservation(
                        from, run.start(), now, run.length() + 1, run.previousOrNull(), planner.roundTripsPerAccess);
            }
            return new RunObservation(
                    from,
                    now,
                    now,
                    1,
                    new RunObservation.PreviousRun(run.region(), run.start(), run.lastAccess(), run.length()),
                    planner.roundTripsPerAccess);
        }

        private void take(List<PlacementDecision> decisions) {
            for (PlacementDecision decision : decisions) {
                if (decision instanceof Move move) {
                    moves.add(move);
                    if (move.verdict() == Verdict.CONFIDENT) {
                        decider.onHomeChanged(
                                item,
                                new Home(
                                        Fixture.partition(move.target()),
                                        item.home().epoch() + 1),
                                now);
                    }
                }
            }
            item = ItemPlacement.fromBytes(item.toBytes());
        }
    }
}
