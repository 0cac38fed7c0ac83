package io.foreshard.core.placement;

import static io.foreshard.core.placement.Fixture.AP;
import static io.foreshard.core.placement.Fixture.EU;
import static io.foreshard.core.placement.Fixture.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import java.time.Duration;
import java.time.Instant;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A customer whom two regions use at the same time, and the other customers of the same planner. */
class ContendedItemsTest {

    private final Population population = new Population();
    private final Fixture shared = new Fixture(population);
    private final SplittableRandom random = new SplittableRandom(1);
    private Instant now = START;

    @Test
    void on_a_new_planner_a_visitor_is_followed_as_soon_as_without_the_shared_customer() {
        share(300, Duration.ofMillis(100));

        assertEquals(1, accessesUntilAVisitorIsFollowed());
    }

    @ParameterizedTest
    @CsvSource({"20, 0", "300, 0", "300, 3", "300, 100"})
    void days_beside_the_shared_customer_do_not_change_that(int gapSeconds, int earlierVisitors) {
        assertVisitorsAreFollowedImmediately(earlierVisitors);
        for (int day = 0; day < 5; day++) {
            share(10 * 3600 / gapSeconds, Duration.ofSeconds(gapSeconds));
            now = now.plus(Duration.ofHours(14));
            shared.item = ItemPlacement.fromBytes(shared.item.toBytes());
            assertTrue(shared.item.virtual.isContended());
        }

        assertVisitorsAreFollowedImmediately(20);
    }

    @Test
    void visitors_do_not_make_the_shared_customer_commute() {
        assertVisitorsAreFollowedImmediately(50);
        int moves = use(shared, EU, 10, Duration.ofSeconds(1));
        for (int turn = 0; turn < 100; turn++) {
            moves += use(shared, turn % 2 == 0 ? AP : EU, 1, Duration.ofSeconds(1));
        }

        assertEquals(2, moves, "there and back, before the overlap is known");
    }

    @Test
    void a_customer_whose_regions_take_turns_again_is_like_any_other() {
        share(100, Duration.ofSeconds(1));
        for (int turn = 0; turn < 8; turn++) {
            use(shared, turn % 2 == 0 ? AP : EU, 50, Duration.ofSeconds(1));
        }

        assertFalse(shared.item.virtual.isContended());
    }

    @Test
    void bursts_do_not_make_the_shared_customer_commute_across_restarts() {
        int moves = 0;
        for (int turn = 0; turn < 240; turn++) {
            now = now.plusMillis(1_230);
            moves += use(shared, turn % 2 == 0 ? EU : AP, 20, Duration.ofMillis(1));
            shared.item = ItemPlacement.fromBytes(shared.item.toBytes());
        }

        assertEquals(2, moves, "there and back");
    }

    private void assertVisitorsAreFollowedImmediately(int visitors) {
        for (int visitor = 0; visitor < visitors; visitor++) {
            assertEquals(1, accessesUntilAVisitorIsFollowed(), "visitor " + visitor);
        }
    }

    private void share(int accesses, Duration gap) {
        use(shared, EU, 3, gap);
        for (int access = 0; access < accesses; access++) {
            use(shared, random.nextBoolean() ? EU : AP, 1, gap);
        }
    }

    /** The visit continues after the move, and has thirty accesses. */
    private int accessesUntilAVisitorIsFollowed() {
        Fixture visitor = new Fixture(population);
        use(visitor, EU, 50, Duration.ofSeconds(1));
        int remote = 0;
        for (int access = 0; access < 30; access++) {
            remote += visitor.item.homeRegion().equals(AP) ? 0 : 1;
            use(visitor, AP, 1, Duration.ofSeconds(10));
        }
        return remote;
    }

    /** Returns the number of moves. */
    private int use(Fixture customer, Region from, int accesses, Duration gap) {
        int moves = 0;
        for (int access = 0; access < accesses; access++) {
            now = now.plus(gap);
            moves += customer.execute(customer.access(from, now), now).size();
        }
        return moves;
    }
}
