package io.foreshard.core.placement.habits;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.placement.StateBytes;
import io.foreshard.core.placement.habits.Timetable.Pause;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimetableTest {

    private static final int HOME = 0;
    private static final int OFFICE = 1;

    private final Timetable timetable = new Timetable();

    private static long at(int day, int hour) {
        return (24L * day + hour) * 3_600_000;
    }

    private void leave(int day, int lastAtHome, int firstAtOffice) {
        timetable.add(new Pause(HOME, OFFICE, at(day, lastAtHome), at(day, firstAtOffice)));
    }

    @Test
    void twoWeeksMakeAHabitAndOneDoesNot() {
        leave(0, 2, 12);
        assertEquals(Optional.empty(), timetable.next(HOME, at(6, 0), at(6, 0)));

        leave(7, 0, 10);
        Pause next = timetable.next(HOME, at(13, 0), at(13, 0)).orElseThrow();
        assertEquals(new Pause(HOME, OFFICE, at(14, 2), at(14, 10)), next);
        assertEquals(at(14, 8), next.departureMillis());
        assertEquals(Optional.empty(), timetable.next(OFFICE, at(13, 0), at(13, 0)));
    }

    @Test
    void threeDaysMakeAHabitAndTwoDoNot() {
        leave(0, 1, 9);
        leave(1, 1, 9);
        assertEquals(Optional.empty(), timetable.next(HOME, at(1, 20), at(1, 20)));

        leave(2, 1, 9);
        assertEquals(
                at(3, 7),
                timetable.next(HOME, at(2, 20), at(2, 20)).orElseThrow().departureMillis());
    }

    @Test
    void pausesWithNothingInCommonAreNoHabit() {
        leave(0, 0, 8);
        leave(7, 9, 17);
        assertEquals(Optional.empty(), timetable.next(HOME, at(13, 0), at(13, 0)));
    }

    private byte[] stored() {
        return StateBytes.pack(1, timetable::writeTo);
    }

    @Test
    void aPauseOfSecondsCanBeAHabit() {
        for (int day = 0; day < 3; day++) {
            timetable.add(new Pause(HOME, OFFICE, at(day, 8), at(day, 8) + 20_000));
        }
        assertEquals(
                at(3, 8) + 15_000,
                timetable.next(HOME, at(3, 0), at(3, 0)).orElseThrow().departureMillis());
    }

    @Test
    void aShortPauseThatComesAnHourEarlierIsLearnedInSixDays() {
        for (int day = 0; day < 26; day++) {
            long begin = at(day, day < 20 ? 8 : 7);
            timetable.add(new Pause(HOME, OFFICE, begin, begin + 60_000));
        }
        assertEquals(
                at(26, 7),
                timetable.next(HOME, at(26, 0), at(26, 0)).orElseThrow().beginMillis());
    }

    @Test
    void anHourInWhichTwoRegionsShareTheItemLeavesNoTrace() {
        leave(0, 2, 10);
        byte[] before = stored();
        for (long millis = at(0, 12); millis < at(0, 13); millis += 200) {
            timetable.add(new Pause(OFFICE, HOME, millis, millis + 100));
            timetable.add(new Pause(HOME, OFFICE, millis + 100, millis + 200));
        }
        assertArrayEquals(before, stored());
    }

    /** Six sessions per day come from either region at random. */
    @Test
    void randomChangesAreHardlyEverExpected() {
        Random random = new Random(1);
        int region = HOME;
        long last = 0;
        int moves = 0;
        for (int session = 0; session < 2000; session++) {
            long now = last + Math.round(random.nextExponential() * at(0, 4));
            moves += timetable
                            .next(region, last, last)
                            .filter(pause -> pause.departureMillis() < now)
                            .isPresent()
                    ? 1
                    : 0;
            int next = random.nextInt(2);
            timetable.add(new Pause(region, next, last, now));
            region = next;
            last = now;
        }
        assertTrue(moves <= 40, moves + " moves ahead");
        assertTrue(stored().length <= 800, stored().length + " bytes");
    }

    @Test
    void anItemThatNeverChangesItsRegionStoresOneByte() {
        timetable.add(new Pause(HOME, HOME, at(0, 1), at(0, 9)));
        assertArrayEquals(new byte[] {1, 0}, stored());
    }

    @Test
    void aHabitSurvivesPackingToTheSecond() {
        for (int day : new int[] {20_000, 20_007}) {
            timetable.add(new Pause(7, OFFICE, at(day, 2) + 123, at(day, 10) + 456));
        }
        Timetable read = StateBytes.unpack(stored(), "timetable", 1, in -> {
            Timetable empty = new Timetable();
            empty.readFrom(in);
            return empty;
        });
        assertEquals(Optional.of(new Pause(7, OFFICE, at(20_014, 2), at(20_014, 10))), read.next(7, 0, at(20_013, 0)));
    }

    @Test
    void anAccessAfterTheDepartureCancelsIt() {
        leave(0, 2, 10);
        leave(7, 2, 10);
        assertEquals(Optional.empty(), timetable.next(HOME, at(14, 9), at(14, 9)));
    }
}
