package io.foreshard.core.placement;

import static io.foreshard.core.placement.Fixture.AP;
import static io.foreshard.core.placement.Fixture.EU;
import static io.foreshard.core.placement.Fixture.START;
import static io.foreshard.core.placement.Fixture.US;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.placement.ledger.Stay;
import io.foreshard.core.placement.prices.RegionPrices;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BenefitTrustTest {

    private static final double ROUND_TRIP = 140;
    private static final double MOVE = 2;

    private final RegionPrices prices = new RegionPrices(new Fixture(Fixture.SETTINGS).topology, MOVE);
    private final Population population = new Population();

    /** What a planner says that expects moves to save so much more than they cost, and trusts itself as far as it may. */
    private double predicted(double roundTrips) {
        return ((roundTrips + MOVE) * population.trust(US) - MOVE) * ROUND_TRIP;
    }

    /** So many moves that were expected to save ten round trips more than they cost. */
    private void moves(int count, double savedRoundTrips) {
        for (int i = 0; i < count; i++) {
            population.learn(stay(true, predicted(10), savedRoundTrips * ROUND_TRIP), prices);
        }
    }

    private static Stay stay(boolean moved, double predicted, double saved) {
        return new Stay(
                US, EU, START, START.plus(Duration.ofHours(5)), 10, 0, null, moved, predicted, saved, 0, 0, false);
    }

    @Test
    void predictionsAreTakenAtTheirWordUntilTheLedgerSaysOtherwise() {
        assertEquals(1, population.trust(US), 0);
        moves(300, 10);
        assertEquals(1, population.trust(US), 1e-9);
    }

    @Test
    void whatMovesDidNotBringIsNotExpectedAgain() {
        moves(2000, 1);
        // 3 of 12 round trips came, the move's price put back; what is trusted from the beginning is worth 200 of
        // 6,000.
        assertEquals(0.25, population.trust(US), 0.03);
        moves(4000, 10);
        assertEquals(1, population.trust(US), 0.03);
    }

    @Test
    void aRegionIsJudgedByItsOwnMovesAndByThoseOfAllUntilItHasSome() {
        moves(2000, 1);
        double unknown = population.trust(AP);
        assertEquals(population.trust(US), unknown, 0.03);
        for (int i = 0; i < 2000; i++) {
            double predicted = (12 * population.trust(AP) - MOVE) * ROUND_TRIP;
            population.learn(
                    new Stay(AP, EU, START, START, 10, 0, null, true, predicted, 10 * ROUND_TRIP, 0, 0, false), prices);
        }
        assertEquals(1, population.trust(AP), 0.1);
        assertEquals(0.25, population.trust(US), 0.1);
    }

    @Test
    void laterPartsOfAStayBelongToItsMove() {
        for (int i = 0; i < 500; i++) {
            population.learn(stay(true, predicted(10), 4 * ROUND_TRIP), prices);
            population.learn(stay(false, 0, 6 * ROUND_TRIP), prices);
        }
        assertEquals(1, population.trust(US), 1e-9);
    }

    @Test
    void aFewHugePredictionsDoNotOutweighManyTrueOnes() {
        for (int i = 0; i < 10; i++) {
            population.learn(stay(true, predicted(1000), 0), prices);
        }
        moves(300, 10);
        assertEquals(1, population.trust(US), 0.1);
    }

    @Test
    void nothingIsLearntFromMovesThatNobodyPredicted() {
        population.learn(stay(true, 0, -500 * ROUND_TRIP), prices);
        assertEquals(1, population.trust(US), 0);
    }

    @Test
    void noLedgerSilencesThePlannerForGood() {
        moves(5000, -40);
        assertTrue(population.trust(US) >= 0.2);
    }

    @Test
    void itSurvivesARestart() {
        moves(100, 1);
        Population restored = Population.fromBytes(population.toBytes());
        assertEquals(population.trust(US), restored.trust(US), 0);
        assertArrayEquals(population.toBytes(), restored.toBytes());
    }
}
