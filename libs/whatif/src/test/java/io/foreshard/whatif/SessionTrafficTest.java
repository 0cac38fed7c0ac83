package io.foreshard.whatif;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Analyzer and planner with the shipped defaults, on traffic as dense as a service's. The expected costs are counted by hand; a move costs three. */
class SessionTrafficTest {

    private static final Region HOME = new Region("us-east");
    private static final Region AWAY = new Region("eu-west");
    private static final ItemId ITEM = new ItemId("acme", "data");
    private static final long MONDAY_MILLIS = 1_767_571_200_000L;

    private final List<Access> accesses = new ArrayList<>();

    private void session(Region from, int day, double hour, int length, Duration gap) {
        long begin = MONDAY_MILLIS + Math.round((24 * day + hour) * 3_600_000);
        for (int i = 0; i < length; i++) {
            accesses.add(new Access(begin + i * gap.toMillis(), ITEM, from, false));
        }
    }

    private void workingDay(Region from, int day) {
        for (int hour = 9; hour < 17; hour++) {
            session(from, day, hour + 0.3, 30, Duration.ofSeconds(8));
        }
    }

    private WhatIfResult.Placement replay() {
        AccessLog log = AccessLog.of(accesses);
        StrategyCosts strategies = new StrategyCosts(log, RoundTrips.alike(log.regions()), 3, line -> {});
        strategies.plan("Foreshard", SettingRecords.defaults(PlacementSettings.class));
        return strategies.result("sessions", false).placements().get(0);
    }

    @Test
    void a_customer_who_asks_every_two_minutes_from_afar_is_moved_at_the_first_access() {
        session(HOME, 0, 0, 1, Duration.ZERO);
        session(AWAY, 0, 1, 720, Duration.ofMinutes(2));

        WhatIfResult.Placement result = replay();
        assertEquals(1, result.remote());
        assertEquals(1, result.moves());
    }

    @Test
    void the_forecast_of_old_habits_does_not_pull_a_relocated_customer_back() {
        for (int day = 0; day < 21; day++) {
            workingDay(day < 10 ? HOME : AWAY, day);
        }
        assertEquals(4, replay().cost());
    }

    /** Everybody's data was imported in one place, and everybody comes once a month from another. Following costs four per customer. */
    @Test
    void rare_customers_are_fetched_home_after_an_import() {
        long day = Duration.ofDays(1).toMillis();
        for (int customer = 0; customer < 90; customer++) {
            ItemId item = new ItemId("c" + customer, "data");
            accesses.add(new Access(MONDAY_MILLIS, item, HOME, true));
            for (int month = 0; month < 8; month++) {
                accesses.add(new Access(MONDAY_MILLIS + (1 + customer + 30 * month) * day, item, AWAY, false));
            }
        }
        double cost = replay().cost();
        assertTrue(cost <= 1.3 * 4 * 90, () -> "cost " + cost);
    }

    /** Of the six changes in three weeks, the last two can be foreseen. */
    @Test
    void a_commuter_finds_the_data_there_in_the_third_week() {
        for (int day = 0; day < 21; day++) {
            workingDay(day % 7 == 2 || day % 7 == 3 ? AWAY : HOME, day);
        }
        WhatIfResult.Placement result = replay();
        assertEquals(4, result.remote());
        assertEquals(6, result.moves());
    }

    /** Following costs a remote access and a move twice a day. Foresight saves the accesses. */
    @Test
    void a_nightly_job_finds_the_data_there_after_some_days() {
        for (int day = 0; day < 28; day++) {
            session(AWAY, day, 2, 200, Duration.ofSeconds(1));
            workingDay(HOME, day);
        }
        WhatIfResult.Placement result = replay();
        assertTrue(result.remote() <= 8, () -> result.remote() + " of 55 arrivals were remote");
        assertTrue(result.moves() <= 57, () -> result.moves() + " moves for 55 arrivals");
    }

    /** The monitors teach the planner to wait for a second access. The team's own record shows that its data should come before each shift. */
    @Test
    void shifts_are_foreseen_although_other_customers_have_taught_patience() {
        int days = 8;
        for (int minute = 5; minute < days * 24 * 60; minute += 20) {
            long now = MONDAY_MILLIS + minute * 60_000L;
            accesses.add(new Access(now, ITEM, minute / (12 * 60) % 2 == 0 ? HOME : AWAY, false));
            for (int customer = 0; customer < 5; customer++) {
                Region from = minute / 20 % 7 == 6 ? AWAY : HOME;
                accesses.add(new Access(now, new ItemId("monitored-" + customer, "data"), from, false));
            }
        }
        List<Long> minutesIntoShift = new ArrayList<>();
        Replay replay = new Replay(
                RoundTrips.alike(List.of(HOME, AWAY)),
                SettingRecords.defaults(PlacementSettings.class),
                forecast -> forecast,
                (millis, item, target) -> {
                    if (item.equals(ITEM)) {
                        minutesIntoShift.add((millis - MONDAY_MILLIS) / 60_000 % (12 * 60));
                    }
                });
        accesses.forEach(replay::accept);
        assertEquals(2 * days - 1, minutesIntoShift.size());
        assertEquals(List.of(719L, 719L, 719L, 719L), minutesIntoShift.subList(2 * days - 5, 2 * days - 1));
    }

    /** If the item stays where the wrong forecast has sent it until the run's next milestone, hundreds of accesses are remote. */
    @Test
    void an_item_that_was_moved_ahead_in_vain_returns_within_a_long_run() {
        for (int day = 0; day < 28; day++) {
            if (day < 14) {
                session(AWAY, day, 2, 200, Duration.ofSeconds(1));
            }
            workingDay(HOME, day);
        }
        WhatIfResult.Placement result = replay();
        assertTrue(result.remote() <= 30, () -> result.remote() + " accesses were remote");
    }
}
