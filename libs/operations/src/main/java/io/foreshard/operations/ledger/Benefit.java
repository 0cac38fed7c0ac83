package io.foreshard.operations.ledger;

import java.time.Instant;
import java.util.List;

/**
 * What placement has achieved according to the ledger. Costs are milliseconds of round trips between regions. Immutable.
 *
 * @param since stays that ended before are left out
 * @param treated the customers that Foreshard may move
 * @param control the control group, which it never moves
 * @param imposed stays that began with a move by an operator, a policy or an evacuation; they count for neither of the others
 * @param advisedMoves moves that the planner has only advised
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
        long copiedBytes,
        List<String> sentences) {

    public Benefit {
        sentences = List.copyOf(sentences);
    }

    /**
     * Sums over stays. A stay is the time that one item spends at one home.
     *
     * @param leastMillis the lowest cost that was possible with perfect foresight
     * @param returned moves that were reversed before they had paid off
     * @param savedMillis compared with staying at the former home, less the cost of the moves
     * @param waitedMillis what clients have waited for other regions
     * @param savedByMovesMillis together with the next, how much longer they would have waited in the control group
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
