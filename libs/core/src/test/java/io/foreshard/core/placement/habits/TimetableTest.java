package io.foreshard.core.placement.habits;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.placement.habits.Timetable.Pause;
import java.util.Optional;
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
    void pausesWithLittleInCommonAreNoHabit() {
        leave(0, 0, 8);
        leave(7, 5, 13);
        assertEquals(Optional.empty(), timetable.next(HOME, at(13, 0), at(13, 0)));
    }

    @Test
    void anAccessAfterTheDepartureCancelsIt() {
        leave(0, 2, 10);
        leave(7, 2, 10);
        assertEquals(Optional.empty(), timetable.next(HOME, at(14, 9), at(14, 9)));
    }
}
