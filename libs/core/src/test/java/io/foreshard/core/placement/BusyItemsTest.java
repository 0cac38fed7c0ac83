package io.foreshard.core.placement;

import static io.foreshard.core.placement.Fixture.AP;
import static io.foreshard.core.placement.Fixture.EU;
import static io.foreshard.core.placement.Fixture.START;
import static io.foreshard.core.placement.Fixture.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.Region;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.placement.PlacementDecision.Move;
import io.foreshard.core.placement.PlacementDecision.Stay;
import io.foreshard.core.placement.observations.MigrationOutcome;
import io.foreshard.core.placement.observations.ScoreObservation;
import io.foreshard.core.placement.prices.ItemPrice;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.core.placement.rules.Rule;
import io.foreshard.core.policy.OperatorPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An item whose accesses come in visits: when it follows them, what it weighs, and what it says when it stays. */
class BusyItemsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private Fixture fixture = new Fixture(Fixture.SETTINGS);
    private Instant now = START;

    /** Makes accesses at a steady pace, carries out the moves, and returns them. */
    private List<Move> visit(Region from, int accesses, Duration gap) {
        List<Move> moves = new ArrayList<>();
        for (int i = 0; i < accesses; i++) {
            now = now.plus(gap);
            moves.addAll(fixture.execute(fixture.access(from, now), now));
        }
        return moves;
    }

    private List<String> reasons() {
        return fixture.decisions.stream()
                .filter(Stay.class::isInstance)
                .map(PlacementDecision::reason)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 10_000, 120_000, 3_600_000, 604_800_000})
    void an_item_follows_a_new_region_immediately_at_any_pace(long gapMillis) {
        visit(EU, 100, Duration.ofMillis(gapMillis));

        assertEquals(1, visit(AP, 1, Duration.ofMillis(gapMillis)).size());
        assertEquals(List.of(), visit(AP, 500, Duration.ofMillis(gapMillis)));
        assertEquals(AP, fixture.item.homeRegion());
    }

    @Test
    void an_item_that_two_regions_use_at_once_settles_at_the_busier_one() {
        List<Move> moves = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            moves.addAll(visit(US, 3, Duration.ofMillis(10)));
            moves.addAll(visit(EU, 1, Duration.ofMillis(10)));
        }
        assertEquals(US, fixture.item.homeRegion());
        assertTrue(moves.size() <= 5, moves::toString);
    }

    /** A million rows of 100 bytes cost 380 round trips to move, and twenty pages of five round trips cost 100. */
    @Test
    void a_large_customer_does_not_commute_for_twenty_requests_but_follows_a_long_stay() {
        fixture.roundTripsPerAccess = 5;
        fixture.decider.onCopied(fixture.item, 100_000_000);
        for (int day = 0; day < 10; day++) {
            assertEquals(List.of(), visit(EU, 200, SECOND));
            assertEquals(List.of(), visit(AP, 20, SECOND));
        }
        assertEquals(1, visit(AP, 1_000, SECOND).size());
    }

    /** Visits of five accesses cannot pay for two moves of three round trips each, unless each access takes several. */
    @Test
    void short_visits_are_followed_only_where_an_access_takes_several_round_trips() {
        assertEquals(0, movesOfShortVisitsAfterLearning(1));
        assertEquals(40, movesOfShortVisitsAfterLearning(5));
    }

    private int movesOfShortVisitsAfterLearning(double roundTripsPerAccess) {
        fixture = new Fixture(Fixture.SETTINGS);
        fixture.roundTripsPerAccess = roundTripsPerAccess;
        now = START;
        Duration gap = Duration.ofSeconds(20); // quicker turns would be damped
        int moves = 0;
        for (int turn = 0; turn < 40; turn++) {
            int made = visit(EU, 30, gap).size() + visit(AP, 5, gap).size();
            moves += turn < 20 ? 0 : made;
        }
        return moves;
    }

    @Test
    void the_benefit_counts_the_measured_round_trips() {
        double once = visit(AP, 1, SECOND).get(0).benefit().meanMillis();
        fixture = new Fixture(Fixture.SETTINGS);
        fixture.roundTripsPerAccess = 5;
        double fiveTimes = visit(AP, 1, SECOND).get(0).benefit().meanMillis();

        double move = 3 * 140;
        assertEquals(5 * (once + move), fiveTimes + move, 1e-6);
    }

    @Test
    void a_reason_for_staying_is_published_once_and_again_when_it_changes() {
        fixture.policies.put(new OperatorPolicy("gdpr", "*", "*", Set.of(EU), null, false, null, null));
        visit(US, 1_000, SECOND);
        assertEquals(List.of("policy gdpr does not allow the data in us"), reasons());

        fixture.policies.put(new OperatorPolicy("gdpr", "*", "*", null, null, false, 0.9, null));
        visit(US, 1_000, SECOND);
        assertEquals(2, reasons().size(), reasons()::toString);
        assertTrue(reasons().get(1).endsWith("is below the threshold 0.9"), reasons()::toString);
    }

    @Test
    void an_item_moves_without_another_record_when_its_policy_is_lifted() {
        fixture.policies.put(new OperatorPolicy("gdpr", "*", "*", Set.of(EU), null, false, null, null));
        visit(US, 100, SECOND);
        fixture.policies.put(new OperatorPolicy("gdpr", "*", "*", null, null, false, null, null));

        Instant later = now.plus(Fixture.SETTINGS.tickInterval());
        assertEquals(US, fixture.execute(fixture.tickUntil(later), later).get(0).target());
    }

    @Test
    void a_refused_move_is_asked_for_again_after_seconds_and_then_ever_more_rarely() {
        assertTrue(fixture.access(US, now).get(0) instanceof Move);
        for (int seconds : new int[] {5, 10, 20}) {
            fixture.decider.onMigrationOutcome(
                    fixture.item, new MigrationOutcome(US, MigrationOutcome.Kind.REFUSED, now), now);
            now = now.plusSeconds(seconds);
            assertTrue(fixture.tickUntil(now.minusMillis(1)).stream().noneMatch(Move.class::isInstance));
            assertTrue(fixture.tickUntil(now).stream().anyMatch(Move.class::isInstance));
        }
    }

    @Test
    void a_move_by_hand_lasts_until_accesses_speak_against_it() {
        visit(EU, 3, SECOND);
        fixture.decider.onHomeChanged(fixture.item, new Home(Fixture.partition(AP), 2), now);
        ScoreObservation score = new ScoreObservation(now, 2, 0.7, ExpectedDemand.NONE, false);

        assertEquals(List.of(), fixture.decider.onScore(fixture.item, score, now));
        assertEquals(EU, visit(EU, 2, SECOND).get(0).target());
    }

    /** Lets a rule lead that goes by the forecast, and forecasts so many accesses per hour from America, very doubtfully. */
    private void expectAmericans(float perHour) {
        double[] paid = new double[Rule.ALL.length];
        Arrays.fill(paid, 1e6);
        paid[Rule.PLAN_OR_5.index()] = 0;
        fixture.population.statisticsOf(ItemPrice.CONFIGURED_CLASS).book(true, paid);
        visit(US, 1, SECOND);
        visit(EU, 1, SECOND);
        float[][] means = {new float[48]};
        Arrays.fill(means[0], 1, 48, perHour);
        ExpectedDemand doubtful =
                new ExpectedDemand(START.toEpochMilli(), 3_600_000, List.of(US), means, new float[] {20});
        var _ = fixture.decider.onScore(fixture.item, new ScoreObservation(now, 1, 1, doubtful, false), now);
        now = START.plus(Duration.ofHours(1));
    }

    private PlacementExplanation.Cause cause() {
        return new PlacementExplainer(Fixture.SETTINGS, fixture.constraints, fixture.decider)
                .of(fixture.item, now)
                .cause();
    }

    @Test
    void a_forecast_that_has_not_paid_before_leaves_too_little_benefit() {
        RegionPrices prices = new RegionPrices(fixture.topology, 3);
        for (int i = 0; i < 2_000; i++) {
            fixture.population.learn(
                    new io.foreshard.core.placement.ledger.Stay(
                            US, EU, START, START, 0, 0, null, true, 1_000, -400, 0, 0, false),
                    prices);
        }
        expectAmericans(0.4f);

        assertEquals(PlacementExplanation.Cause.BENEFIT, cause());
    }

    @Test
    void a_move_on_probation_gives_way_to_accesses_from_a_third_region() {
        expectAmericans(1);
        assertEquals(Verdict.PROBATION, ((Move) fixture.tickUntil(now).get(0)).verdict());
        assertEquals(PlacementExplanation.Cause.PROBATION, cause());

        assertEquals(
                List.of(AP), visit(AP, 8, SECOND).stream().map(Move::target).toList());
    }
}
