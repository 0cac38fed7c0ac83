package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.mobility.AnswerTally;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Knows where a copy serves an item's users as well as a move would. A read usually announces a visit that will write too, and the item should be there by
 * then. Reads therefore count as demand until the item or the region has shown that no writes follow. Not thread-safe.
 */
final class HomeNeed {

    /** A region that writes with one access in twenty is in such a row for 4 % of the time. */
    private static final int READS_OF_A_READER = 64;

    /** Holds the regions whose latest access was a read that a copy can answer. */
    private final Map<Region, Integer> readsInRow = new TreeMap<>();

    private long neededAtMillis;
    private long movedAtMillis = PlacementTime.NEVER;

    void observe(AnswerTally answers) {
        neededAtMillis = Math.max(neededAtMillis, answers.lastNeedMillis());
        readsInRow.clear();
        answers.regions().forEach((region, row) -> {
            if (row.readsInRow() > 0) {
                readsInRow.put(region, (int) Math.min(READS_OF_A_READER, row.readsInRow()));
            }
        });
    }

    /** A move that the planner has asked for is complete. */
    void moved(long nowMillis) {
        movedAtMillis = nowMillis;
    }

    /** Returns the event time of the latest move that the planner has asked for. */
    long movedAtMillis() {
        return movedAtMillis;
    }

    /** Returns whether the accesses of this region cost nothing, wherever the item is. */
    boolean onlyReads(Region region) {
        return readsInRow.getOrDefault(region, 0) == READS_OF_A_READER;
    }

    /** Returns whether the latest access from this region was a read that a copy can answer. */
    boolean hasLastRead(Region region) {
        return readsInRow.containsKey(region);
    }

    Optional<Obstacle> obstacle(Region target) {
        if (onlyReads(target)) {
            return obstacleOf("copies answer the accesses from " + target + ", whose latest " + READS_OF_A_READER
                    + " were all reads");
        }
        return hasLastRead(target) && neededAtMillis <= movedAtMillis
                ? obstacleOf(
                        "it has only been read since its last move, and a copy in " + target + " answers such reads")
                : Optional.empty();
    }

    private static Optional<Obstacle> obstacleOf(String text) {
        return Optional.of(new Obstacle(PlacementExplanation.Cause.COPIES, "copies", text, Obstacle.UNTIL_NEWS));
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeLong(neededAtMillis);
        out.writeLong(movedAtMillis);
        out.writeInt(readsInRow.size());
        for (Map.Entry<Region, Integer> row : readsInRow.entrySet()) {
            out.writeUTF(row.getKey().name());
            out.writeByte(row.getValue());
        }
    }

    void readFrom(DataInput in) throws IOException {
        neededAtMillis = in.readLong();
        movedAtMillis = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            readsInRow.put(new Region(in.readUTF()), in.readUnsignedByte());
        }
    }
}
