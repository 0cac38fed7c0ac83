package io.foreshard.core.placement.rules;

/**
 * The runs of one item from one region that are over. Immutable.
 *
 * @param typicalLength their mean length on a logarithmic scale, on which one long run counts little; 0 without any
 * @param lastEndMillis the event time at which the latest one ended; far in the past without any
 */
public record FinishedRuns(long count, double typicalLength, long lastEndMillis) {}
