package io.foreshard.core.forecast;

import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import io.foreshard.core.window.RegionHistory;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for a {@link DemandSeries} between two ends of windows, so that accesses can be counted while its history and models stay packed. Its size does not
 * depend on the age of the series. After {@link #applyTo}, the series is exactly as if it had counted these accesses itself. Not thread-safe.
 */
public final class OpenCounts implements CountedSeries {

    /** These are the open windows, and the last closed one that had accesses. */
    private final RegionHistory recent;

    private final long next;
    private final LogDelay delay = new LogDelay();

    /** The item's state stores this, as it does for a series. */
    private long present = Long.MIN_VALUE;

    private @Nullable CountMoments predicted;

    /** The slot profile predicts from the history, so its prediction is void when the history drops a window. */
    private boolean predictsFromHistory;

    private OpenCounts(RegionHistory recent, long next) {
        this.recent = recent;
        this.next = next;
    }

    public static OpenCounts of(DemandSeries series) {
        RegionHistory recent = series.history.tailFrom(series.lastActiveBefore(series.next));
        OpenCounts counts = new OpenCounts(recent, series.next);
        counts.delay.copyFrom(series.delay);
        counts.present = series.present;
        counts.predicted = series.predicted == null ? null : CountMoments.of(series.predicted);
        counts.predictsFromHistory = series.chosen == DemandModel.PROFILE;
        return counts;
    }

    /** Brings the series from which these counts were taken up to date. */
    public void applyTo(DemandSeries series) {
        series.advanceTo(recent.newestWindow());
        series.history.adoptTail(recent);
        series.delay.copyFrom(delay);
        series.present = present;
    }

    @Override
    public long nextWindow() {
        return next;
    }

    @Override
    public int delayWindows() {
        return delay.windows();
    }

    @Override
    public long presentWindow() {
        return present;
    }

    @Override
    public void restorePresentWindow(long window) {
        present = window;
    }

    /** @throws IllegalArgumentException if the window is closed, since the models have to learn of such accesses */
    @Override
    public RegionHistory.Added add(long window, int reads, int writes) {
        if (window < next) {
            throw new IllegalArgumentException("window " + window + " is closed: expected " + next + " or later");
        }
        long oldest = recent.firstWindow();
        RegionHistory.Added added = recent.add(window, reads, writes);
        if (predictsFromHistory && recent.firstWindow() != oldest) {
            predicted = null;
        }
        delay.onAccess(Math.max(present, next) - window);
        return added;
    }

    @Override
    public int total(long window) {
        return recent.total(window);
    }

    @Override
    public long lastActiveBefore(long window) {
        return recent.lastActiveBefore(window);
    }

    /** Notes that event time is in this window, and returns whether a window has to be closed, for which the series is needed. */
    public boolean reach(long window) {
        present = window;
        return window - delay.windows() > next;
    }

    /** Returns the prediction for the first open window, unless the models have to be asked for it. */
    public Optional<CountMoments> predicted() {
        return Optional.ofNullable(predicted);
    }

    public void writeTo(PackedOutput out) {
        recent.writeTo(out);
        out.signedVarint(next - recent.newestWindow());
        delay.writeTo(out);
        out.flag(predictsFromHistory);
        out.flag(predicted != null);
        if (predicted != null) {
            out.bits(Double.doubleToRawLongBits(predicted.mean()), Double.SIZE);
            out.bits(Double.doubleToRawLongBits(predicted.variance()), Double.SIZE);
        }
    }

    public static OpenCounts readFrom(PackedInput in) {
        RegionHistory recent = RegionHistory.readFrom(in);
        OpenCounts counts = new OpenCounts(recent, recent.newestWindow() + in.signedVarint());
        counts.delay.readFrom(in);
        counts.predictsFromHistory = in.flag();
        if (in.flag()) {
            counts.predicted = new CountMoments(
                    Double.longBitsToDouble(in.bits(Double.SIZE)), Double.longBitsToDouble(in.bits(Double.SIZE)));
        }
        return counts;
    }
}
