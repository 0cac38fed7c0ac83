package io.foreshard.operations.ledger;

import java.time.Instant;
import java.util.List;

/**
 * What placement has achieved according to the ledger. Costs are milliseconds of round trips between regions. Immutable.
 *
 * @param since stays that ended before are left out
 * @param treated the customers that Foreshard may move
 * @param control the control group, which it never moves; all figures are 0 unless one is configured
 * @param imposed stays that began with a move by an operator, a policy or an evacuation; they count for neither of the others
 * @param advisedMoves the items that the planner has advised to move and that have not moved since, without those of {@code assumedAdvice}
 * @param assumedAdvice the advice for items without data, whose homes are only assumed
 * @param uncheckedAdvice the part of the advised moves for which the stores could not be asked
 * @param copiedBytes what sidecars have fetched from other regions ahead of requests
 * @param sentences the result in words
 */
public record Benefit(
        Instant since,
        Group treated,
        Group control,
        Group imposed,
        long advisedMoves,
        double advisedSavingMillis,
        AdviceSum assumedAdvice,
        AdviceSum uncheckedAdvice,
        long copiedBytes,
        List<String> sentences) {

    public Benefit {
        sentences = List.copyOf(sentences);
    }

    /** Some advised moves and their predicted saving. */
    public record AdviceSum(long moves, double savingMillis) {}

    /**
     * Sums over stays. A stay is the time that one item spends at one home.
     *
     * @param leastMillis the lowest cost that was possible with perfect foresight
     * @param returned moves that were reversed before they had paid off
     * @param savedMillis compared with staying at the former home, less the cost of the moves
     * @param waitedMillis what clients have waited for other regions
     * @param savedByMovesMillis together with the next, how much longer they would have waited without moves and copies
     */
    public record Group(
            long items,
            long accesses,
            long remoteAccesses,
            double costMillis,
            double leastMillis,
            long moves,
            long returned,
            double predictedMillis,
            double savedMillis,
            double waitedMillis,
            double savedByMovesMillis,
            double savedByCopiesMillis,
            long movedBytes) {}
}
