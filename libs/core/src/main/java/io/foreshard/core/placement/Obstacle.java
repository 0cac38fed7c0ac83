package io.foreshard.core.placement;

/**
 * Why an item does not move to a region. Immutable.
 *
 * @param key the same for obstacles that differ only in their figures
 * @param text a sentence for operators
 * @param endMillis the event time at which to look again, or {@link #UNTIL_NEWS}
 */
record Obstacle(PlacementExplanation.Cause cause, String key, String text, long endMillis) {

    /** Only a new run or score can remove the obstacle. */
    static final long UNTIL_NEWS = Long.MAX_VALUE;
}
