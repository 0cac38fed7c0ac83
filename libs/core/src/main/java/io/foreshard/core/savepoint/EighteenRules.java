package io.foreshard.core.savepoint;

import io.foreshard.core.placement.PlacementTime;
import io.foreshard.core.placement.StateBytes;
import io.foreshard.core.placement.rules.Rule;
import java.io.IOException;

/**
 * Converts what the releases 0.1 and 0.2 stored of their rules. They had eighteen, and five virtual followers that chose among them. Each of today's rules
 * continues from the place and the cost of the stored rule that is most like it. Stateless.
 */
final class EighteenRules {

    private static final int COUNT = 18;
    private static final int FOLLOWERS = 5;

    /** The rules, the followers and the item itself. */
    private static final int TRACKS = COUNT + FOLLOWERS + 1;

    /** The tracks that also moved between accesses. */
    private static final int WANDERING_TRACKS = 2 + FOLLOWERS + 1;

    /** Following the first access costs that access and a move, which was three round trips by default. */
    private static final double COST_PER_CHANGE = 4;

    /** The statistics of today never weigh more than this many changes of region. */
    private static final double MAX_CHANGES = 3000;

    private EighteenRules() {}

    private static int indexOf(Rule rule) {
        return switch (rule) {
            case AHEAD_BY_HABIT, FOLLOW_LAST, AHEAD_WHEN_SURE -> 1;
            case HOME_1_AWAY_3 -> 6;
            case HOME_1_AWAY_13 -> 9;
            case PLAN_OR_5 -> 15;
            case WORK_FUNCTION -> 16;
            case LEARNED -> 17;
        };
    }

    /**
     * Converts an item's virtual placements.
     *
     * @param home the index of the region where the item is
     */
    static void convertPlacements(Transcoder item, int home) throws IOException {
        convertTracks(item, home);
        float[] costs = StateBytes.read(item.in, new float[COUNT]);
        for (Rule rule : Rule.ALL) {
            item.out.writeFloat(costs[indexOf(rule)]);
        }
        item.writeZeros(VirtualLayout.RULES * Float.BYTES); // the reserves
        item.skip(WANDERING_TRACKS * VirtualLayout.BY_REGION); // the time in each region since the latest run
        item.copy(VirtualLayout.BY_REGION); // the visits
        item.skip(VirtualLayout.BY_REGION); // the accesses of the last days, for the retired majority rule
        item.writeZeros(VirtualLayout.BY_REGION); // the missed savings
        item.copy(VirtualLayout.WORK_FUNCTION_AND_GUARD);
        item.out.writeByte(Rule.AHEAD_BY_HABIT.index()); // elected, as for a new item
        item.skip(Float.BYTES); // the accesses behind the costs
        long observedUntil = item.in.readLong();
        item.out.writeLong(observedUntil == 0 ? PlacementTime.NEVER : observedUntil);
        item.writeZeros(VirtualLayout.CHANGES);
    }

    /** Only a track's place is kept, because a move under way has ended before the next access. */
    private static void convertTracks(Transcoder item, int home) throws IOException {
        int[] places = new int[TRACKS];
        for (int track = 0; track < TRACKS; track++) {
            places[track] = item.in.readUnsignedByte();
            item.skip(1 + Long.BYTES); // the previous place and the time of arrival
        }
        for (Rule rule : Rule.ALL) {
            writeTrack(item, places[indexOf(rule)]);
        }
        writeTrack(item, home);
    }

    private static void writeTrack(Transcoder item, int place) throws IOException {
        item.out.writeByte(place);
        item.out.writeByte(0); // the previous place
        item.out.writeLong(PlacementTime.NEVER); // the time of arrival
        item.writeZeros(Long.BYTES + 1 + Float.BYTES); // it has not waited, is not ahead, and owes nothing
    }

    /** Converts the costs and the times of moves of all items. Changes of region were not counted, so their number is estimated. */
    static void convertStatistics(Transcoder population) throws IOException {
        population.skip(Double.BYTES); // the accesses behind the costs
        double movesTimed = population.in.readDouble();
        double moveMillisSum = population.in.readDouble();
        double[] costs = StateBytes.read(population.in, new double[COUNT + FOLLOWERS]);
        double changes = costs[indexOf(Rule.FOLLOW_LAST)] / COST_PER_CHANGE;
        double kept = MAX_CHANGES / Math.max(MAX_CHANGES, changes);
        population.out.writeDouble(changes * kept);
        population.out.writeDouble(movesTimed);
        population.out.writeDouble(movesTimed * Math.log1p(moveMillisSum / Math.max(1, movesTimed)));
        for (Rule rule : Rule.ALL) {
            population.out.writeDouble(costs[indexOf(rule)] * kept);
        }
    }
}
