package io.foreshard.analysis;

import static io.foreshard.analysis.HabitTrace.DUBLIN;
import static io.foreshard.analysis.HabitTrace.HOUR;
import static io.foreshard.analysis.HabitTrace.NEW_YORK;
import static io.foreshard.analysis.HabitTrace.ZONES;
import static io.foreshard.analysis.HabitTrace.alice;
import static io.foreshard.analysis.HabitTrace.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.anomaly.Anomaly;
import io.foreshard.core.anomaly.AnomalyKind;
import io.foreshard.core.mobility.ItemState;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With the shipped defaults, habits raise no anomalies, their breaks do, and each anomaly's figures can be checked against the trace. */
class WeeklyHabitsPropertyTest {

    private static final int TUESDAY = 1;
    private static final int SIXTH_TUESDAY = 36;

    /** Any anomaly counts, from the midnight before the trip to the end of her next day at the office. */
    @Test
    void fromHerFourthWeekOnAliceRaisesAnAlarmOnAtMostOneTripInTen() {
        int trips = 0;
        int alarming = 0;
        for (int seed = 0; seed < 10; seed++) {
            int weekday = seed % 5;
            List<Anomaly> anomalies = alice(seed, weekday, 78).anomalies(seed < 5 ? ZONES : Map.of(), state -> state);
            for (int day = 21 + weekday; day < 77; day += 7) {
                trips++;
                alarming += kindsOn(anomalies, day, weekday == 4 ? 4 : 2).isEmpty() ? 0 : 1;
            }
        }
        assertTrue(10 * alarming <= trips, alarming + " of " + trips);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3})
    void aTripOnAnotherDayIsAShift(int seed) {
        int friday = SIXTH_TUESDAY + 3;
        List<Anomaly> anomalies =
                alice(seed, TUESDAY, friday).officeDay(NEW_YORK, friday).anomalies();
        assertTrue(kindsOn(anomalies, friday, 1).contains(AnomalyKind.REGION_SHIFT), anomalies::toString);
    }

    @Test
    void aTripThatLastsADayLongerIsAShiftOnThatDay() {
        int wednesday = SIXTH_TUESDAY + 1;
        List<Anomaly> anomalies =
                alice(1, TUESDAY, wednesday).officeDay(NEW_YORK, wednesday).anomalies();
        assertEquals(List.of(), kindsOn(anomalies, SIXTH_TUESDAY, 1));
        assertTrue(kindsOn(anomalies, wednesday, 1).contains(AnomalyKind.REGION_SHIFT), anomalies::toString);
    }

    @Test
    void aFloodDuringTheUsualTripIsASpike() {
        HabitTrace trace = alice(1, TUESDAY, SIXTH_TUESDAY + 1).steady(NEW_YORK, SIXTH_TUESDAY, 12, 13, 1000);
        assertEquals(List.of(AnomalyKind.SPIKE), kindsOn(trace.anomalies(), SIXTH_TUESDAY, 1));
    }

    @Test
    void aWeeklyJobIsASpikeOnlyAtFirstAndOnAnotherDay() {
        HabitTrace trace = new HabitTrace(1);
        for (int day = 0; day < 70; day++) {
            trace.steady(DUBLIN, day, 0, 24, 5);
            if (day % 7 == 3 || day == 68) {
                trace.steady(DUBLIN, day, 4, 5, 200);
            }
        }
        assertEquals(
                List.of(3, 10, 68),
                daysWith(AnomalyKind.SPIKE, trace.anomalies())
                        .filter(day -> day % 7 == 3 || day == 68)
                        .boxed()
                        .toList());
    }

    @Test
    void aQuietSundayIsNoDropButASilentOneIs() {
        HabitTrace trace = new HabitTrace(1);
        for (int day = 0; day < 50; day++) {
            if (day != 48) {
                trace.steady(DUBLIN, day, 0, 24, day % 7 == 6 ? 30 : 100);
            }
        }
        assertEquals(
                List.of(48),
                daysWith(AnomalyKind.DROP, trace.anomalies())
                        .filter(day -> day > 20 && day % 7 == 6)
                        .boxed()
                        .toList());
    }

    @ParameterizedTest(name = "first used on day {0}")
    @ValueSource(ints = {0, 2, 4})
    void theFirstWeekendsRaiseNoDrop(int firstDay) {
        HabitTrace trace = new HabitTrace(1);
        IntStream.range(firstDay, 15).filter(day -> day % 7 < 5).forEach(day -> trace.steady(DUBLIN, day, 9, 17, 20));

        assertEquals(
                List.of(),
                daysWith(AnomalyKind.DROP, trace.anomalies())
                        .filter(day -> day % 7 >= 5)
                        .boxed()
                        .toList());
    }

    @ParameterizedTest(name = "{0} accesses per hour")
    @ValueSource(ints = {5, 20, 200})
    void theReturnToWorkAfterTheFirstWeekendsIsNoSpikeButAFloodIs(int perHour) {
        long spikes = 0;
        for (int seed = 0; seed < 15; seed++) {
            HabitTrace trace = new HabitTrace(seed);
            IntStream.range(seed % 5, 15)
                    .filter(day -> day % 7 < 5)
                    .forEach(day -> trace.steady(DUBLIN, day, 9, 17, perHour));
            spikes += daysWith(AnomalyKind.SPIKE, trace.anomalies())
                    .filter(day -> day == 7 || day == 14)
                    .count();

            trace.steady(DUBLIN, 7, 11, 12, 20 * perHour);
            assertTrue(kindsOn(trace.anomalies(), 7, 1).contains(AnomalyKind.SPIKE), "seed " + seed);
        }
        // The budget of false alarms is one per item and month.
        assertTrue(spikes <= 1, spikes + " of 30 Mondays");
    }

    @ParameterizedTest(name = "{0} accesses per hour")
    @ValueSource(ints = {5, 20, 200})
    void theFirstNightsOfAnOfficeAreNoDrops(int perHour) {
        for (int seed = 0; seed < 5; seed++) {
            HabitTrace trace = new HabitTrace(seed);
            IntStream.range(seed, 15)
                    .filter(day -> day % 7 < 5)
                    .forEach(day -> trace.steady(DUBLIN, day, 9, 17, perHour));
            assertEquals(0, daysWith(AnomalyKind.DROP, trace.anomalies()).count(), "seed " + seed);
        }
    }

    @Test
    void anOutageOnTheSecondDayIsADrop() {
        HabitTrace trace = new HabitTrace(1).steady(DUBLIN, 0, 0, 34, 50).steady(DUBLIN, 1, 16, 24, 50);

        assertTrue(kindsOn(trace.anomalies(), 1, 1).contains(AnomalyKind.DROP));
    }

    @Test
    void theFirstMondayOfAnOldCustomersNewOfficeIsNoSpike() {
        HabitTrace trace = new HabitTrace(1);
        IntStream.range(0, 50).filter(day -> day % 7 < 5).forEach(day -> trace.steady(NEW_YORK, day, 9, 17, 12));
        IntStream.range(43, 50).filter(day -> day % 7 < 5).forEach(day -> trace.steady(DUBLIN, day, 9, 17, 12));
        assertFalse(kindsOn(trace.anomalies(), 49, 1).contains(AnomalyKind.SPIKE));
    }

    @Test
    void aSecondWeekendIsNoDropIfTheFirstBeganLater() {
        HabitTrace trace = new HabitTrace(1).steady(DUBLIN, 4, 17, 23, 4);
        IntStream.range(0, 15).filter(day -> day % 7 < 5).forEach(day -> trace.steady(DUBLIN, day, 9, 17, 4));
        assertFalse(kindsOn(trace.anomalies(), 12, 2).contains(AnomalyKind.DROP));
    }

    @Test
    void theSilenceAfterASingleImportIsNoDrop() {
        HabitTrace trace = new HabitTrace(1).steady(DUBLIN, 1, 10, 11, 300).steady(DUBLIN, 11, 10, 11, 5);

        assertEquals(0, daysWith(AnomalyKind.DROP, trace.anomalies()).count());
    }

    @Test
    void aSilentSecondWeekendIsADropAfterABusyFirstOne() {
        HabitTrace trace = new HabitTrace(1).steady(DUBLIN, 0, 0, 12 * 24, 20).steady(DUBLIN, 14, 0, 1, 20);

        assertTrue(kindsOn(trace.anomalies(), 12, 1).contains(AnomalyKind.DROP));
    }

    @Test
    void aRestoredItemReportsTheSameAnomalies() {
        HabitTrace trace = alice(1, TUESDAY, SIXTH_TUESDAY + 1).officeDay(NEW_YORK, SIXTH_TUESDAY + 1);
        assertEquals(
                periods(trace.anomalies()),
                periods(trace.anomalies(ZONES, state -> ItemState.fromBytes(state.toBytes()))));
    }

    /** Fitted models are stored with fewer digits, so the expected counts may differ slightly. */
    private static List<String> periods(List<Anomaly> anomalies) {
        return anomalies.stream()
                .map(each ->
                        each.kind() + " " + each.sinceMillis() + " " + each.timestampMillis() + " " + each.observed())
                .toList();
    }

    @Test
    void everyAnomalyCountsItsPeriodAndLiesOutsideItsInterval() {
        Set<AnomalyKind> seen = EnumSet.noneOf(AnomalyKind.class);
        for (int seed = 0; seed < 40; seed++) {
            HabitTrace trace = erratic(seed, 0.05 * Math.pow(2, seed % 10));
            for (Anomaly anomaly : trace.anomalies()) {
                String message = "seed " + seed + ": " + anomaly;
                long counted = trace.count(anomaly.region(), anomaly.sinceMillis(), anomaly.timestampMillis());
                assertEquals((double) counted, anomaly.observed(), message);
                assertTrue(
                        anomaly.kind() == AnomalyKind.DROP ? counted < anomaly.lower() : counted > anomaly.upper(),
                        message);
                seen.add(anomaly.kind());
            }
        }
        assertEquals(EnumSet.allOf(AnomalyKind.class), seen);
    }

    /** The item has busy days, days abroad and silences of three days, none of them weekly. */
    private static HabitTrace erratic(int seed, double perHour) {
        HabitTrace trace = new HabitTrace(seed);
        for (int day = 0; day < 30; day++) {
            if (day % 13 < 10) {
                trace.steady(day % 5 == 4 ? NEW_YORK : DUBLIN, day, 0, 24, day % 9 == 8 ? 5 * perHour : perHour);
            }
        }
        return trace;
    }

    @Test
    void theDropOfASparseItemExpectsItsRateOverTheWholeSilence() {
        HabitTrace trace = new HabitTrace(1).steady(DUBLIN, 0, 0, 14 * 24, 1).steady(DUBLIN, 17, 0, 24, 1);
        Anomaly drop = trace.anomalies().stream()
                .filter(anomaly -> anomaly.kind() == AnomalyKind.DROP && anomaly.timestampMillis() > at(DUBLIN, 14, 0))
                .findFirst()
                .orElseThrow();
        double hours = (double) (drop.timestampMillis() - drop.sinceMillis()) / HOUR;
        assertTrue(hours >= 4, drop::toString);
        assertEquals(hours, drop.expected(), 0.3 * hours);
    }

    private static IntStream daysWith(AnomalyKind kind, List<Anomaly> anomalies) {
        return IntStream.range(0, 70).filter(day -> kindsOn(anomalies, day, 1).contains(kind));
    }

    private static List<AnomalyKind> kindsOn(List<Anomaly> anomalies, int firstDay, int days) {
        return anomalies.stream()
                .filter(anomaly -> anomaly.timestampMillis() > at(DUBLIN, firstDay, 0))
                .filter(anomaly -> anomaly.timestampMillis() <= at(DUBLIN, firstDay + days, 0))
                .map(Anomaly::kind)
                .toList();
    }
}
