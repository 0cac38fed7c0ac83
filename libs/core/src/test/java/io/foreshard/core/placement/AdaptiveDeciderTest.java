package io.foreshard.core.placement;

import static io.foreshard.core.placement.Fixture.AP;
import static io.foreshard.core.placement.Fixture.EU;
import static io.foreshard.core.placement.Fixture.START;
import static io.foreshard.core.placement.Fixture.US;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.placement.PlacementDecision.Move;
import io.foreshard.core.placement.observations.ScoreObservation;
import io.foreshard.core.placement.prices.ItemPrice;
import io.foreshard.core.placement.rules.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdaptiveDeciderTest {

    private static final Duration TEN_MINUTES = Duration.ofMinutes(10);

    private static Instant at(int day, int hour, int minute) {
        return START.plus(Duration.ofDays(day)).plus(Duration.ofMinutes(60L * hour + minute));
    }

    /** Accesses every ten minutes from three regions by turns of eight hours; returns the moves of each day. */
    private static List<List<Move>> followTheSun(Fixture fixture, int days) {
        List<List<Move>> moves = new ArrayList<>();
        List<Region> turns = List.of(EU, US, AP);
        for (int day = 0; day < days; day++) {
            List<Move> today = new ArrayList<>();
            for (int minute = 0; minute < 1440; minute += 10) {
                Instant now = at(day, 0, minute);
                today.addAll(fixture.execute(fixture.access(turns.get(minute / 480), now), now));
            }
            moves.add(today);
        }
        return moves;
    }

    @Test
    void shifts_are_followed() {
        List<List<Move>> moves = followTheSun(new Fixture(Fixture.SETTINGS), 10);
        for (List<Move> today : moves.subList(7, 10)) {
            assertEquals(3, today.size(), today.toString());
        }
    }

    @Test
    void a_move_ahead_of_demand_starts_seconds_before_it_and_needs_no_prefetch() {
        Fixture fixture = new Fixture(Fixture.SETTINGS);
        double[] paid = new double[Rule.ALL.length];
        Arrays.fill(paid, 1e6);
        paid[Rule.PLAN_OR_5.index()] = 0;
        fixture.population.statisticsOf(ItemPrice.CONFIGURED_CLASS).book(true, paid);
        fixture.access(US, at(0, 0, 1));
        fixture.access(EU, at(0, 0, 2));
        float[][] means = {new float[48], new float[48]};
        Arrays.fill(means[0], 0, 3, 6);
        Arrays.fill(means[1], 3, 48, 6);
        ExpectedDemand demand =
                new ExpectedDemand(START.toEpochMilli(), 3_600_000, List.of(EU, US), means, new float[2]);
        ScoreObservation score = new ScoreObservation(at(0, 0, 3), 1, 1, demand, false);
        var _ = fixture.decider.onScore(fixture.item, score, at(0, 0, 3));
        List<PlacementDecision> ahead = fixture.tickUntil(at(0, 3, 0));
        Move move = (Move) ahead.get(0);
        assertEquals(US, move.target());
        assertEquals(Optional.of(at(0, 3, 0)), move.predictedArrival());
        assertEquals(
                at(0, 3, 0).minusSeconds(5).toEpochMilli(),
                move.forecast().orElseThrow().beginMillis());
        assertTrue(ahead.stream().noneMatch(PlacementDecision.Prefetch.class::isInstance), ahead::toString);
    }

    @Test
    void a_resident_learns_from_one_stray_access_not_to_follow_the_next() {
        Fixture fixture = new Fixture(Fixture.SETTINGS);
        List<Move> moves = new ArrayList<>();
        for (int day = 0; day < 10; day++) {
            for (int hour = 7; hour < 23; hour++) {
                for (int minute : new int[] {3, 30, 31, 33}) {
                    Instant now = at(day, hour, minute);
                    moves.addAll(fixture.execute(fixture.access(hour == 12 && minute == 31 ? US : EU, now), now));
                }
            }
        }
        assertEquals(List.of(US, EU), moves.stream().map(Move::target).toList());
    }

    @Test
    void a_traveller_is_followed_to_where_he_stays() {
        Fixture fixture = new Fixture(Fixture.SETTINGS);
        Region where = EU;
        Instant now = START;
        List<Move> moves = new ArrayList<>();
        for (int day = 0; day < 12; day++) {
            where = day >= 4 && day < 9 ? AP : EU;
            for (int i = 0; i < 60; i++) {
                now = at(day, 7, 0).plus(TEN_MINUTES.multipliedBy(i));
                moves.addAll(fixture.execute(fixture.access(where, now), now));
            }
        }
        assertEquals(List.of(AP, EU), moves.stream().map(Move::target).toList());
    }

    @Test
    void state_written_and_read_in_between_changes_no_decision() {
        Fixture through = new Fixture(Fixture.SETTINGS);
        Fixture restarted = new Fixture(Fixture.SETTINGS);
        followTheSun(through, 2);
        followTheSun(restarted, 2);
        byte[] bytes = restarted.item.toBytes();
        assertTrue(bytes.length <= ItemPlacement.MAXIMUM_BYTES, bytes.length + " bytes");
        restarted.item = ItemPlacement.fromBytes(bytes);
        assertArrayEquals(bytes, restarted.item.toBytes());
        assertArrayEquals(
                through.population.toBytes(),
                Population.fromBytes(restarted.population.toBytes()).toBytes());
        for (int hour = 0; hour < 24; hour++) {
            Instant now = at(2, hour, 5);
            Region from = List.of(EU, US, AP).get(hour / 8);
            assertEquals(through.access(from, now), restarted.access(from, now));
        }
    }
}
