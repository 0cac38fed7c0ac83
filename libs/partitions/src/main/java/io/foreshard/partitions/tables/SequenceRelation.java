package io.foreshard.partitions.tables;

import java.util.OptionalLong;

/**
 * What {@code sequence-rule.sql} concludes about one sequence in two partitions. That file describes the values. Immutable.
 *
 * <p>The rule takes a sequence to have given every number from its start to its position. If the starts are 100 million apart and one sequence stands outside
 * its range, the ranges are unproven as long as it is at least a million from the other one and not among its numbers. Otherwise the two overlap.
 *
 * <p>A move does not advance a sequence that may give blocks if the partitions stand 50 million apart, which looks like ranges, unless it fills a column and
 * was separated by remainders. A sequence in steps of 50 that fills no column is taken for Hibernate's, unless its start or a separation has set its remainder.
 *
 * @param boundary negated if the sequence here descends
 */
record SequenceRelation(
        Sequence here,
        Sequence there,
        Parting verdict,
        BlockUse blockUse,
        boolean isCopy,
        boolean follows,
        OptionalLong boundary) {

    enum Parting {
        RANGES,
        REMAINDERS,
        DOUBTFUL,
        UNPROVEN_RANGES,
        OVERLAP
    }

    enum BlockUse {
        UNLIKELY,
        POSSIBLE,
        LIKELY
    }

    /** The rule takes a sequence with these words in its comment for one that gives no blocks. */
    static final String NO_BLOCKS = "one id per number";

    boolean hasRanges() {
        return verdict == Parting.RANGES;
    }

    /** Whether the remainders are taken to part the two, unless rows show blocks of ids. */
    boolean presumesRemainders() {
        return verdict == Parting.DOUBTFUL && blockUse == BlockUse.POSSIBLE && follows;
    }

    /** Whether {@code MINVALUE} and {@code MAXVALUE} enforce the ranges. */
    boolean hasBounds() {
        return hasRanges() && (here.max() < there.min() || there.max() < here.min());
    }
}
