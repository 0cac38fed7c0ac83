package io.foreshard.partitions.tables;

import com.google.common.math.LongMath;

/** The numbers of a sequence that are left to share among the partitions: those above the floor, up to the ceiling. Immutable. */
record SequenceRoom(long floor, long ceiling) {

    /** The application may use up this many numbers while the partitions are changed one after the other. */
    static final long HEADROOM = 10_000;

    /** Shares are kept for future partitions only while each has this many numbers. A sixteenth of an unused {@code integer} has more. */
    static final long AMPLE = 100_000_000;

    /** A headroom takes at most one in so many of the numbers that are left. */
    private static final int MIN_ROOM_PER_HEADROOM = 10;

    /** Returns the room above a number, less a headroom that shrinks if numbers are scarce. */
    static SequenceRoom above(long highest, long headroom, long ceiling) {
        long affordable = new SequenceRoom(highest, ceiling).size() / MIN_ROOM_PER_HEADROOM;
        return new SequenceRoom(highest + Math.min(headroom, affordable), ceiling);
    }

    long size() {
        return Math.max(0, LongMath.saturatedSubtract(ceiling, floor));
    }

    /** Returns into how many shares the room is divided for so many partitions. */
    long shares(int partitions) {
        long wanted = Math.max(SequenceSeparation.DEFAULT_STEP, 2L * partitions);
        return Math.max(partitions, Math.min(wanted, size() / AMPLE));
    }
}
