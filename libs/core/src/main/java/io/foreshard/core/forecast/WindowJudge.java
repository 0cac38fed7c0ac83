package io.foreshard.core.forecast;

/** Judges closed windows, in their order. */
@FunctionalInterface
public interface WindowJudge {
    /** Whether the count is so unexpected that it must not become the baseline. */
    boolean isOutlier(ClosedWindow closed);
}
