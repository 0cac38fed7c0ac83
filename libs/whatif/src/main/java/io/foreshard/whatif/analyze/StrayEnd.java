package io.foreshard.whatif.analyze;

import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.Notes;
import io.foreshard.whatif.WhatIfVerdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A few accesses long after all others, as a wrong clock writes them. Scores are those at the end of the log, so one such access makes every item look
 * abandoned. They may be real, and are therefore reported but not dropped.
 *
 * @param othersEndMillis the time of the last access before them
 */
record StrayEnd(int count, long firstMillis, long othersEndMillis) {

    /** Fewer accesses do not show which silences are usual. */
    private static final int MIN_ACCESSES = 20;

    private static final double MAX_SHARE = 0.01;
    private static final int TIMES_THE_LONGEST_SILENCE = 5;
    private static final long MIN_SILENCE_MILLIS = Duration.ofDays(1).toMillis();

    static Optional<StrayEnd> of(AccessLog log) {
        List<Access> accesses = log.accesses();
        int size = accesses.size();
        if (size < MIN_ACCESSES) {
            return Optional.empty();
        }
        int few = (int) Math.ceil(size * MAX_SHARE);
        // The first accesses may be strays too, so their silences do not count as usual.
        long limit = IntStream.range(few + 1, size - few)
                .mapToLong(index -> TIMES_THE_LONGEST_SILENCE * silenceBefore(index, accesses))
                .reduce(MIN_SILENCE_MILLIS, Math::max);
        return IntStream.range(size - few, size)
                .filter(index -> silenceBefore(index, accesses) > limit)
                .mapToObj(index -> new StrayEnd(
                        size - index,
                        accesses.get(index).timestampMillis(),
                        accesses.get(index - 1).timestampMillis()))
                .findFirst();
    }

    private static long silenceBefore(int index, List<Access> accesses) {
        return accesses.get(index).timestampMillis() - accesses.get(index - 1).timestampMillis();
    }

    String warning() {
        return Notes.warning("The log ends at " + RowValues.time(othersEndMillis) + ", except for "
                + WhatIfVerdict.count(count, "access") + " at " + RowValues.time(firstMillis)
                + (count > 1 ? " or later" : "")
                + ". All scores and forecasts are those after that silence. If a clock was wrong, remove such rows.");
    }
}
