package io.foreshard.core.forecast;

import io.foreshard.core.window.RegionHistory;

/** What counting an access needs of a demand series. The whole series answers for all its windows, and its {@link OpenCounts} for those that are not closed. */
public sealed interface CountedSeries permits DemandSeries, OpenCounts {

    /** Returns the first window that is not closed yet. */
    long nextWindow();

    RegionHistory.Added add(long window, int reads, int writes);

    /** Returns the reads and writes of a window. */
    int total(long window);

    /** See {@link RegionHistory#lastActiveBefore}. */
    long lastActiveBefore(long window);

    /** Returns the window that event time has reached, or {@link Long#MIN_VALUE} before the first. */
    long presentWindow();

    /** Takes that window from stored state. */
    void restorePresentWindow(long window);

    /** Returns for how many windows longer its windows stay open, because its log is late. */
    int delayWindows();
}
