package io.foreshard.core.placement.habits;

import io.foreshard.core.placement.StateBytes;
import io.foreshard.core.placement.rules.RunIncrement;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * Learns whether new items are used again. Tokens, idempotency keys and the ids that a scanner invents have one short visit and no other, so they have no
 * record of their own from which the rules could learn. The same holds for the keys that a report reads from a region that is new to them.
 *
 * <p>It counts how many of the latest first visits from afar have reached each length. A visit counts as over until its next access arrives, so a burst of such
 * keys is recognized while it lasts. If that is wrong, an item waits for one or two more accesses. About five moves are enough to learn that
 * items are used once, and a few dozen lasting visits to unlearn it. Not thread-safe.
 */
public final class FirstVisits {

    /** From this length on, the rules alone decide about a visit. The analyzer publishes every length up to this one. */
    public static final int MAX_LENGTH = 3;

    /** A visit loses 63 % of its weight over this many later ones. The memory is short, because each mistake is a move. */
    private static final double MEMORY_VISITS = 16;

    /** So many visits are assumed to have continued at each length, so that a length which few visits reach is not judged by one of them. */
    private static final double PRIOR_VISITS = 3;

    /** The visits that have reached the length {@code index + 1}. */
    private final double[] reached = new double[MAX_LENGTH];

    /** Before anything is known, visits are expected to continue. */
    public FirstVisits() {
        Arrays.fill(reached, MEMORY_VISITS);
    }

    /** Books the accesses by which a first visit has grown. */
    public void book(RunIncrement increment) {
        if (increment.before() == 0) {
            Arrays.setAll(reached, index -> reached[index] * (1 - 1 / MEMORY_VISITS));
        }
        for (long length = increment.before() + 1; length <= Math.min(increment.after(), MAX_LENGTH); length++) {
            int index = (int) length - 1;
            // Many old visits may continue together, and no more can continue than are remembered.
            reached[index] = index == 0 ? reached[0] + 1 : Math.min(reached[index] + 1, reached[index - 1]);
        }
    }

    /**
     * Returns whether it is cheaper to move at some later length than now. Waiting costs each further access with the probability that it comes, and the move
     * only if the visit gets that far.
     */
    public boolean isTooShort(long length, double accessPrice, double movePrice) {
        double waited = 0;
        for (long later = length + 1; later <= MAX_LENGTH; later++) {
            double probability = probability(length, later);
            waited += probability * accessPrice;
            if (waited + probability * movePrice < movePrice) {
                return true;
            }
        }
        return false;
    }

    /** Returns the probability that a visit has a second access. */
    public double probabilityOfSecondAccess() {
        return probability(1, 2);
    }

    private double probability(long length, long later) {
        return (reached[(int) later - 1] + PRIOR_VISITS) / (reached[(int) length - 1] + PRIOR_VISITS);
    }

    /** Takes the mean of what other instances have learned, since the memory has a fixed length. */
    public void takeMeanOf(List<FirstVisits> parts) {
        Arrays.setAll(
                reached,
                index -> parts.stream()
                        .mapToDouble(part -> part.reached[index])
                        .average()
                        .orElse(MEMORY_VISITS));
    }

    public void writeTo(DataOutput out) throws IOException {
        StateBytes.write(out, reached);
    }

    public void readFrom(DataInput in) throws IOException {
        StateBytes.read(in, reached);
    }
}
