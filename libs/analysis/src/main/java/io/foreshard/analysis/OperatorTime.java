package io.foreshard.analysis;

/**
 * What time it is for an operator. Immutable.
 *
 * @param watermark event time up to which everything came, ms; {@code Long.MIN_VALUE} before it is known
 * @param now event time by the clock, ms
 */
public record OperatorTime(long watermark, long now) {

    public boolean watermarkKnown() {
        return watermark != Long.MIN_VALUE;
    }

    /** The input ended for good, and so did all windows. */
    public boolean endOfTime() {
        return watermark == Long.MAX_VALUE;
    }
}
