package io.foreshard.core.placement;

import static io.foreshard.core.placement.Fixture.EU;
import static io.foreshard.core.placement.Fixture.START;
import static io.foreshard.core.placement.Fixture.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.prices.ItemPrice;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.core.placement.rules.Rule;
import io.foreshard.core.placement.rules.RuleStatistics;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The planner learns from new items that are used once or twice and never again, even if their log does not say that they are gone. */
class FirstVisitsTest {

    private final Fixture planner = new Fixture(Fixture.SETTINGS);
    private Instant now = START;
    private int items;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void atMostOneInAHundredShortVisitsIsFollowed(int accesses) {
        int moved = 0;
        for (int key = 0; key < 1000; key++) {
            moved += accessesUntilMove(newItem(), accesses) > 0 ? 1 : 0;
        }
        assertTrue(moved <= 10, moved + " moves");
    }

    @Test
    void slowAnswersDoNotMakeSuchKeysWorthAMove() {
        planner.roundTripsPerAccess = 20;
        atMostOneInAHundredShortVisitsIsFollowed(1);
    }

    @Test
    void tokensThatAreIssuedAndConsumedInBurstsStay() {
        int moved = 0;
        for (int burst = 0; burst < 20; burst++) {
            List<ItemPlacement> issued = new ArrayList<>();
            Instant start = now;
            for (int key = 0; key < 50; key++) {
                issued.add(newItem());
                moved += moves(issued.get(key), US, start, 1, null) ? 1 : 0;
            }
            for (ItemPlacement token : issued) {
                moved += moves(token, US, start, 2, null) ? 1 : 0;
            }
        }
        assertTrue(moved <= 10, moved + " moves");
    }

    @Test
    void aSessionAmongSuchKeysFollowsItsThirdAccessAtTheLatest() {
        useOnce(1000);
        int accesses = accessesUntilMove(newItem(), 3);
        assertTrue(accesses == 2 || accesses == 3, accesses + " accesses");
    }

    @Test
    void newItemsFollowTheFirstAccessAgainOnceSuchKeysHaveStopped() {
        useOnce(1000);
        for (int session = 0; session < 50; session++) {
            var _ = accessesUntilMove(newItem(), 3);
        }
        assertEquals(1, accessesUntilMove(newItem(), 3));
    }

    @Test
    void aTravellerStillFollowsTheFirstAccess() {
        useOnce(1000);
        ItemPlacement traveller = newItem();
        Instant start = now;
        var _ = moves(traveller, EU, start, 1, null);
        var atHome = new RunObservation.PreviousRun(EU, start, now, 1);
        assertTrue(moves(traveller, US, now.plusMillis(10), 1, atHome));
    }

    @Test
    void suchKeysDoNotWashOutWhatOtherItemsHaveShown() {
        RuleStatistics shared = planner.population.statisticsOf(ItemPrice.CONFIGURED_CLASS);
        double before = shared.costPerChange(Rule.WORK_FUNCTION, 3);
        useOnce(1000);
        assertEquals(before, shared.costPerChange(Rule.WORK_FUNCTION, 3), 1e-9);
    }

    /** All rules serve both accesses from afar, because no move is that quick. So none may look better than following the first access. */
    @ParameterizedTest
    @ValueSource(doubles = {1, 1.5})
    void keysThatEndBeforeAnyMoveCouldFavourNoRule(double roundTripsOfSecondAccess) {
        RuleStatistics shared = planner.population.statisticsOf(ItemPrice.CONFIGURED_CLASS);
        shared.bookMove(1000);
        RunIntake intake = new RunIntake(new RegionPrices(planner.topology, 3), 4, planner.population);
        for (int key = 0; key < 100; key++) {
            ItemPlacement item = newItem();
            Instant start = now;
            item.virtual.foresee(true);
            planner.roundTripsPerAccess = 1;
            var _ = moves(item, US, start, 1, null);
            item.virtual.moveAhead(Rule.PLAN_OR_5, item.run.region(), now.toEpochMilli(), intake.prices(item));
            planner.roundTripsPerAccess = roundTripsOfSecondAccess;
            boolean unusedToo = moves(item, US, start, 2, null);
        }

        for (Rule rule : Rule.ALL) {
            assertTrue(shared.costPerChange(rule, 3) >= shared.costPerChange(Rule.FOLLOW_LAST, 3), rule::name);
        }
    }

    @Test
    void whatWasLearnedIsStored() {
        useOnce(100);
        assertTrue(
                Population.fromBytes(planner.population.toBytes()).firstVisits.isTooShort(1, 1, 3));
    }

    private void useOnce(int keys) {
        for (int key = 0; key < keys; key++) {
            var _ = accessesUntilMove(newItem(), 1);
        }
    }

    private ItemPlacement newItem() {
        return ItemPlacement.create(new ItemId("key-" + items++, "value"), new Home(Fixture.partition(EU), 1), EU, now);
    }

    /** Makes all the accesses from afar, and returns after how many of them a move was decided, or 0. */
    private int accessesUntilMove(ItemPlacement item, int accesses) {
        Instant start = now.plusMillis(10);
        int decidedAt = 0;
        for (int length = 1; length <= accesses; length++) {
            if (moves(item, US, start, length, null) && decidedAt == 0) {
                decidedAt = length;
            }
        }
        return decidedAt;
    }

    private boolean moves(
            ItemPlacement item, Region from, Instant start, int length, RunObservation.@Nullable PreviousRun previous) {
        now = now.plusMillis(10);
        return planner
                .decider
                .onRun(item, new RunObservation(from, start, now, length, previous, planner.roundTripsPerAccess), now)
                .stream()
                .anyMatch(PlacementDecision.Move.class::isInstance);
    }
}
