package io.foreshard.core.placement;

import static io.foreshard.core.placement.Fixture.AP;
import static io.foreshard.core.placement.Fixture.EU;
import static io.foreshard.core.placement.Fixture.START;
import static io.foreshard.core.placement.Fixture.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.capacity.PartitionState;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.mobility.AnswerTally;
import io.foreshard.core.placement.PlacementDecision.Move;
import io.foreshard.core.placement.PlacementDecision.Prefetch;
import io.foreshard.core.placement.PlacementExplanation.Cause;
import io.foreshard.core.placement.observations.MigrationOutcome;
import io.foreshard.core.placement.observations.ScoreObservation;
import io.foreshard.core.policy.OperatorPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins with an item in Europe that America has just used once. */
class ThresholdDeciderTest {

    private static final PlacementSettings SETTINGS = Fixture.SETTINGS.withRules(PlacementSettings.Rules.THRESHOLD);

    private final Fixture fixture = new Fixture(SETTINGS);
    private Instant now = START;

    @BeforeEach
    void glance() {
        use(EU, 1);
        use(US, 1);
    }

    @Test
    void aScoreThatReachesTheThresholdBringsOneShadow() {
        score(0.019, 1, 2);
        assertStays(Cause.SCORE, "0.019 is below the threshold 0.02");
        score(0.02, 1, 2);
        score(0.9, 1, 9);
        // One access more per hour saves 80 ms for 24 hours, and a move costs three mean round trips of 140 ms.
        assertEquals(24 * 80 - 3 * 140, moves().get(0).benefit().meanMillis(), 1e-6);
        assertRequested("PROBATION us");
    }

    @Test
    void aRegionWithLessThanTwiceTheDemandGetsOnlyAHint() {
        score(0.6, 10, 19);
        assertStays(Cause.PATIENCE, "19.0 per hour from us and 10.0 from eu, which is not twice as much");
        use(EU, 1);
        pass(Duration.ofHours(3));
        assertEquals(
                2, fixture.decisions.stream().filter(Prefetch.class::isInstance).count());
        assertRequested();
    }

    @Test
    void aVisitorWhoseShadowWasRefusedNeedsNone() {
        score(0.5, 1, 9);
        fixture.decider.onMigrationOutcome(
                fixture.item, new MigrationOutcome(US, MigrationOutcome.Kind.REFUSED, now), now);
        score(0.5, 1, 1);
        pass(Duration.ofMinutes(11));
        use(US, 20);
        assertRequested("PROBATION us", "CONFIDENT us");
    }

    @Test
    void aRegionThatOnlyReadsGetsTheItemToo() {
        fixture.item.need.observe(new AnswerTally(0, 0, true, Map.of(US, new AnswerTally.Row(100, 1, 1, 0, 100))));
        score(0.5, 1, 9);
        assertRequested("PROBATION us");
    }

    @Test
    void aScoreOfAnEarlierHomeMovesNothing() {
        arriveAt(AP);
        fixture.decisions.addAll(
                fixture.decider.onScore(fixture.item, new ScoreObservation(now, 1, 1, forecast(0, 9), false), now));
        assertRequested();
    }

    @Test
    void aLoweredThresholdNeedsNoNewScore() {
        policy(null, 0.9, null);
        score(0.5, 1, 9);
        pass(Duration.ofHours(1));
        assertRequested();
        policy(null, 0.4, null);
        pass(SETTINGS.tickInterval());
        assertRequested("PROBATION us");
    }

    @Test
    void theEndOfALongCooldownNeedsNoNewScore() {
        policy(null, null, Duration.ofDays(7));
        arriveAt(AP);
        score(1, 0, 9);
        pass(Duration.ofDays(7).minusSeconds(1));
        assertStays(Cause.COOLDOWN, "cools down");
        pass(Duration.ofSeconds(1));
        assertRequested("PROBATION us");
    }

    @Test
    void aForbiddenOrFullRegionGetsTheItemOnlyWhenThatEnds() {
        policy(Set.of(EU, AP), null, null);
        fixture.board.put(new PartitionState(Fixture.partition(US), true, 1, 95, 100, 1, false));
        score(0.5, 1, 9);
        assertStays(Cause.POLICY, "does not allow the data in us");
        policy(null, null, null);
        pass(SETTINGS.tickInterval());
        assertStays(Cause.NO_ROOM, "no partition of us");
        fixture.board.put(new PartitionState(Fixture.partition(US), true, 1, 5, 100, 1, false));
        pass(SETTINGS.tickInterval());
        assertRequested("PROBATION us");
    }

    @Test
    void aDroppedShadowReturnsOnlyWithANewAccess() {
        assertWaitsForAnAccessAfter(() -> end(MigrationOutcome.Kind.DROPPED));
    }

    @Test
    void anItemWithoutDataIsRequestedAgainOnlyWithANewAccess() {
        assertWaitsForAnAccessAfter(() -> end(MigrationOutcome.Kind.NO_DATA));
    }

    @Test
    void aShadowWhoseEndIsNeverReportedReturnsOnlyWithANewAccess() {
        assertWaitsForAnAccessAfter(() -> {});
    }

    private void assertWaitsForAnAccessAfter(Runnable outcome) {
        score(0.5, 1, 9);
        assertRequested("PROBATION us");
        outcome.run();
        pass(Duration.ofDays(1));
        score(0.5, 1, 9);
        assertStays(Cause.PATIENCE, "no access from us was reported since");
        use(US, 1);
        assertRequested("PROBATION us");
    }

    @Test
    void anAbortedMoveIsTriedAgain() {
        score(0.5, 1, 9);
        assertRequested("PROBATION us");
        end(MigrationOutcome.Kind.ABORTED);
        assertStays(Cause.RETRY, "aborted");
        pass(Duration.ofSeconds(5));
        assertRequested("PROBATION us");
    }

    @Test
    void theLogConfirmsAShadowThatSeesNoAccessItself() {
        score(0.5, 1, 9);
        use(US, 1);
        assertRequested("PROBATION us");
        pass(Duration.ofMinutes(1));
        use(US, 5);
        assertRequested("CONFIDENT us");
    }

    @Test
    void aVisitElsewhereOverrulesAShadow() {
        score(0.5, 1, 9);
        pass(Duration.ofMinutes(10));
        use(AP, 12);
        assertRequested("PROBATION us");
        use(AP, 1);
        assertRequested("CONFIDENT ap");
    }

    @Test
    void theOldForecastDoesNotTakeTheItemFromItsVisitor() {
        score(0.3, 9, 1);
        pass(Duration.ofMinutes(10));
        use(US, 12);
        assertRequested("PROBATION us");
        arriveAt(US);
        score(0.4, 9, 1);
        use(EU, 1);
        assertStays(Cause.PATIENCE, "it has moved within 6 hours");
        use(US, 13);
        pass(Duration.ofHours(7));
        assertStays(Cause.NO_DEMAND, "its own region");
    }

    @Test
    void aWholeCustomerMovesWithTheSecondAccessAndStaysWhereAnOperatorPutsIt() {
        fixture.item = ItemPlacement.create(new ItemId("c1", "*"), fixture.item.home(), EU, now);
        glance();
        score(0.5, 1, 9);
        assertStays(Cause.PATIENCE, "two accesses in a row");
        use(US, 1);
        assertRequested("CONFIDENT us");
        arriveAt(US);
        pass(Duration.ofHours(7));
        arriveAt(EU);
        score(0.5, 1, 9);
        assertRequested();
    }

    private void use(Region region, int times) {
        for (int i = 0; i < times; i++) {
            now = now.plusSeconds(1);
            fixture.access(region, now);
        }
    }

    private void pass(Duration time) {
        now = now.plus(time);
        fixture.decisions.addAll(fixture.tickUntil(now));
        fixture.item = ItemPlacement.fromBytes(fixture.item.toBytes());
    }

    private void score(double score, float europePerHour, float americaPerHour) {
        ScoreObservation published = new ScoreObservation(
                now, fixture.item.home().epoch(), score, forecast(europePerHour, americaPerHour), false);
        fixture.decisions.addAll(fixture.decider.onScore(fixture.item, published, now));
    }

    private ExpectedDemand forecast(float europePerHour, float americaPerHour) {
        float[][] means = {{europePerHour}, {americaPerHour}};
        return new ExpectedDemand(now.toEpochMilli(), 3_600_000, List.of(EU, US), means, new float[2]);
    }

    private void policy(@Nullable Set<Region> allowed, @Nullable Double threshold, @Nullable Duration cooldown) {
        fixture.policies.put(new OperatorPolicy("p", "*", "*", allowed, null, false, threshold, cooldown));
    }

    private void arriveAt(Region region) {
        Home home = new Home(Fixture.partition(region), fixture.item.home().epoch() + 1);
        fixture.decider.onHomeChanged(fixture.item, home, now);
    }

    private void end(MigrationOutcome.Kind kind) {
        fixture.decider.onMigrationOutcome(fixture.item, new MigrationOutcome(US, kind, now), now);
    }

    private List<Move> moves() {
        return fixture.decisions.stream()
                .filter(Move.class::isInstance)
                .map(Move.class::cast)
                .toList();
    }

    /** Compares the moves since the last call. */
    private void assertRequested(String... expected) {
        assertEquals(
                List.of(expected),
                moves().stream()
                        .map(move -> move.verdict() + " " + move.target())
                        .toList());
        fixture.decisions.clear();
    }

    private void assertStays(Cause cause, String words) {
        assertRequested();
        PlacementExplanation explanation =
                new PlacementExplainer(SETTINGS, fixture.constraints, fixture.decider).of(fixture.item, now);
        assertEquals(cause, explanation.cause(), explanation::toString);
        assertTrue(explanation.reason().contains(words), explanation::toString);
    }
}
