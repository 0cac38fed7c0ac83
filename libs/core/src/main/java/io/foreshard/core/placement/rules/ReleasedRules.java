package io.foreshard.core.placement.rules;

import io.foreshard.core.placement.StateBytes;
import io.foreshard.core.placement.prices.RegionTable;
import java.io.DataInput;
import java.io.IOException;

/**
 * How the releases 0.1 and 0.2 stored their rules. They had eighteen, and five virtual followers that chose among them. Each of today's rules
 * continues from the place and the cost of the released rule that is most like it. Stateless.
 */
final class ReleasedRules {

    static final int COUNT = 18;
    static final int FOLLOWERS = 5;

    /** The rules, the followers and the item itself. */
    private static final int TRACKS = COUNT + FOLLOWERS + 1;

    /** The tracks that also moved between accesses. */
    private static final int WANDERING_TRACKS = 2 + FOLLOWERS + 1;

    private ReleasedRules() {}

    static int indexOf(Rule rule) {
        return switch (rule) {
            case AHEAD_BY_HABIT, FOLLOW_LAST, AHEAD_WHEN_SURE -> 1;
            case HOME_1_AWAY_3 -> 6;
            case HOME_1_AWAY_13 -> 9;
            case PLAN_OR_5 -> 15;
            case WORK_FUNCTION -> 16;
            case LEARNED -> 17;
        };
    }

    /** Reads the place of each track. Its previous place and its time of arrival are skipped, because a move under way has ended before the next access. */
    static int[] readPlaces(DataInput in) throws IOException {
        int[] places = new int[TRACKS];
        for (int track = 0; track < TRACKS; track++) {
            places[track] = in.readUnsignedByte();
            in.readUnsignedByte();
            in.readLong();
        }
        return places;
    }

    /** Skips the time that tracks had spent in each region since the latest run. */
    static void skipOccupancy(DataInput in) throws IOException {
        StateBytes.read(in, new float[WANDERING_TRACKS * RegionTable.CAPACITY]);
    }
}
