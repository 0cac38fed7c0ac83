package io.foreshard.core.placement;

import static io.foreshard.core.placement.Fixture.AP;
import static io.foreshard.core.placement.Fixture.EU;
import static io.foreshard.core.placement.Fixture.START;
import static io.foreshard.core.placement.Fixture.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.core.placement.prices.ItemPrice;
import io.foreshard.core.placement.rules.Rule;
import io.foreshard.core.placement.rules.RuleStatistics;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Old logs show neither latencies nor sizes, so an item's real price is measured only after it has learned from them. */
class MeasuredPricesTest {

    private static final double ROUND_TRIPS_PER_PAGE = 3.6;

    private final Population population = new Population();
    private Fixture customer = new Fixture(population);
    private Instant now = START;

    /** Runs are published at the lengths 1, 2, 3, 5, 8, 13, 21 and so on. */
    @ParameterizedTest
    @CsvSource({"0.1, 1, 1", "0.8, 1, 3", "1.8, 3, 8", "3, 5, 13", "6, 8, 21"})
    void patience_is_in_proportion_to_the_price(double movePrice, long byPlan, long homeFirst) {
        assertEquals(byPlan, Rule.PLAN_OR_5.patience(false, movePrice));
        assertEquals(homeFirst, Rule.HOME_1_AWAY_13.patience(false, movePrice));
    }

    @Test
    void an_item_still_ignores_stray_accesses_among_items_that_follow_them() {
        learnFromStrayAccesses();
        double[] paid = new double[Rule.ALL.length];
        Arrays.fill(paid, 2.1);
        paid[Rule.FOLLOW_LAST.index()] = 2;
        for (int change = 0; change < 200; change++) {
            population.statisticsOf(-1).book(true, paid);
        }
        customer.roundTripsPerAccess = ROUND_TRIPS_PER_PAGE;
        visit(US, 1);

        assertEquals(-1, customer.item.price.priceClass());
        assertTrue(customer.item.virtual.leader().patience(false, 3) > 1, customer.item.virtual.leader()::toString);
    }

    @Test
    void a_new_price_class_knows_what_the_rules_have_cost_and_how_long_a_move_takes() {
        learnFromStrayAccesses();
        for (int move = 0; move < 2_000; move++) {
            population.statisticsOf(ItemPrice.CONFIGURED_CLASS).bookMove(40_000);
        }
        customer = new Fixture(population);
        customer.roundTripsPerAccess = ROUND_TRIPS_PER_PAGE;
        visit(EU, 1);

        RuleStatistics cheaper = population.statisticsOf(-1);
        assertEquals(40_000, cheaper.moveMillis());
        assertTrue(cheaper.costPerChange(Rule.HOME_1_AWAY_13, 1) < cheaper.costPerChange(Rule.FOLLOW_LAST, 1));
    }

    @Test
    void a_commuter_who_turns_out_to_be_huge_stops_commuting() {
        commute(20);
        assertEquals(10, commute(5));

        customer.decider.onCopied(customer.item, 100_000_000);

        assertEquals(0, commute(10));
    }

    private void learnFromStrayAccesses() {
        for (int day = 0; day < 20; day++) {
            visit(EU, 30);
            visit(US, 1);
            now = now.plus(Duration.ofHours(2));
        }
        visit(EU, 30);
    }

    private int commute(int days) {
        int moves = 0;
        for (int day = 0; day < days; day++) {
            Instant morning = now;
            moves += visit(AP, 20);
            now = morning.plus(Duration.ofHours(12));
            moves += visit(EU, 40);
            now = morning.plus(Duration.ofDays(1));
        }
        return moves;
    }

    /** Returns the number of moves. */
    private int visit(Region from, int accesses) {
        int moves = 0;
        for (int access = 0; access < accesses; access++) {
            now = now.plus(Duration.ofMinutes(1));
            moves += customer.execute(customer.tickUntil(now), now).size();
            moves += customer.execute(customer.access(from, now), now).size();
        }
        return moves;
    }
}
