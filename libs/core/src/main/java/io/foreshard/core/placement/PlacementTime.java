package io.foreshard.core.placement;

/** The convention for event times in the planner's state, which are milliseconds. */
public final class PlacementTime {

    /** The time of what has not happened yet. It lies before every real time, and subtracting it from one does not overflow. Savepoints hold this value. */
    public static final long NEVER = Long.MIN_VALUE / 4;

    private PlacementTime() {}
}
