package io.foreshard.partitions.tables;

import com.google.common.math.LongMath;
import java.util.Collection;

/**
 * A sequence in one partition. Immutable.
 *
 * @param last the number that it gave last, or its first one if it is unused
 * @param highest the highest number that it gave or that an indexed column of it holds, including rows from other partitions
 * @param isFree whether it fills no column, so that the application or a function calls it
 */
record Sequence(
        String name,
        long start,
        long increment,
        long min,
        long max,
        long last,
        boolean used,
        long highest,
        boolean isFree) {

    /** Sequences that start this far apart are taken for ranges that were handed out on purpose. */
    static final double SEPARATE_RANGES = 1e8;

    Sequence(String name, long start, long increment, long min, long max, long last, boolean used, long highest) {
        this(name, start, increment, min, max, last, used, highest, false);
    }

    /** Whether the application may take a block of ids for each number, as Hibernate does. Other remainders would make the blocks overlap. */
    boolean mayGiveBlocks() {
        return isFree && increment > 1 && increment != SequenceSeparation.DEFAULT_STEP;
    }

    boolean sharesRangeWith(Sequence other) {
        return min <= other.max && other.min <= max && Math.abs((double) start - other.start) < SEPARATE_RANGES;
    }

    /** Whether any two of these, which are the same sequence in different partitions, can give the same number. */
    static boolean collide(Collection<Sequence> same) {
        Sequence[] all = same.toArray(Sequence[]::new);
        for (int i = 0; i < all.length; i++) {
            for (int j = 0; j < i; j++) {
                if (all[i].collidesWith(all[j])) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean collidesWith(Sequence other) {
        long step = LongMath.gcd(Math.abs(increment), Math.abs(other.increment));
        return sharesRangeWith(other)
                && (Math.floorMod(last, step) == Math.floorMod(other.last, step)
                        || isFreshCopyOf(other)
                        || other.isFreshCopyOf(this));
    }

    /** A dump of the schema has the increment and not the position, so its copy would repeat the numbers from before the separation. */
    boolean isFreshCopyOf(Sequence other) {
        return !used && last == start && start == other.start && other.last != start;
    }
}
