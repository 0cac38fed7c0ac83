package io.foreshard.core.forecast;

import io.foreshard.core.forecast.series.SeriesForecaster;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import io.foreshard.core.window.RegionHistory;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What is kept of one item's demand from one region: its history and the state of every model. Changed by
 * {@link DemandForecaster} only. Not thread-safe.
 */
public final class DemandSeries implements CountedSeries {

    static final double FAST_HALF_LIFE = 12;
    static final double SLOW_HALF_LIFE = 96;
    private static final Fading FAST = new Fading(FAST_HALF_LIFE);
    private static final Fading SLOW = new Fading(SLOW_HALF_LIFE);
    private static final int VERSION = 3;

    final RegionHistory history;
    final LevelFilter fast;
    final LevelFilter slow;
    final ModelTrack[] tracks = new ModelTrack[DemandModel.ALL.length];
    final LogDelay delay = new LogDelay();
    DemandModel chosen = DemandModel.LEVEL;
    long next;
    long closedWindows;
    int outliersInRow;

    /** The window that event time has reached. The item's state stores it. */
    long present = Long.MIN_VALUE;

    @Nullable
    SeriesForecaster fitted;

    int windowsSinceFit;

    /** Fits in a row that were not chosen until the next. */
    int misses;

    /** The chosen model's prediction for the first open window, as long as nothing changed. */
    @Nullable
    PredictiveDistribution predicted;

    /**
     * @param historyWindows windows kept
     * @param firstWindow the window of the first access
     */
    public DemandSeries(int historyWindows, long firstWindow, Prior prior) {
        this(new RegionHistory(historyWindows, firstWindow), prior);
        next = firstWindow;
    }

    private DemandSeries(RegionHistory history, Prior prior) {
        this.history = history;
        fast = new LevelFilter(FAST, prior);
        slow = new LevelFilter(SLOW, prior);
        for (int i = 0; i < tracks.length; i++) {
            tracks[i] = new ModelTrack();
        }
    }

    /** The counts, closed and open. */
    public RegionHistory history() {
        return history;
    }

    @Override
    public int total(long window) {
        return history.total(window);
    }

    @Override
    public long lastActiveBefore(long window) {
        return history.lastActiveBefore(window);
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

    /** How many windows were closed since the first access. */
    public long closedWindows() {
        return closedWindows;
    }

    /** Names the fitted model for people, if that is the one that forecasts. */
    public Optional<String> describeFittedModel() {
        return Optional.ofNullable(chosen == DemandModel.FITTED ? fitted : null).map(SeriesForecaster::describe);
    }

    /** Adds accesses; those of a closed window correct it as long as the history holds it. */
    @Override
    public RegionHistory.Added add(long window, int reads, int writes) {
        long oldest = history.firstWindow();
        RegionHistory.Added added = history.add(window, reads, writes);
        if (history.firstWindow() != oldest) {
            predicted = null;
        }
        delay.onAccess(Math.max(present, next) - window);
        if (added == RegionHistory.Added.COUNTED && window < next) {
            long age = next - 1 - window;
            predicted = null;
            if (window < oldest) {
                // Old logs lengthen the series. Otherwise the accesses of weeks would count as those of its few
                // windows.
                long youngest = Math.max(0, next - oldest);
                fast.addEarlierWindows(youngest, age);
                slow.addEarlierWindows(youngest, age);
            }
            fast.addLate((double) reads + writes, age);
            slow.addLate((double) reads + writes, age);
            if (fitted != null) {
                fitted.addLate((double) reads + writes, age);
            }
        }
        return added;
    }

    /** Drops the windows that no longer fit into the history once it holds this one. */
    void advanceTo(long window) {
        long oldest = history.firstWindow();
        history.advanceTo(window);
        if (history.firstWindow() != oldest) {
            predicted = null;
        }
    }

    /** Counts of the closed windows that the history holds, oldest first. */
    double[] closedCounts() {
        double[] counts = new double[(int) Math.max(0, next - history.firstWindow())];
        history.totals(history.firstWindow(), counts);
        return counts;
    }

    /** Appends this series. */
    public void writeTo(PackedOutput out) {
        out.bits(VERSION, 4);
        history.writeTo(out);
        out.signedVarint(next - history.newestWindow());
        out.varint(closedWindows);
        out.bits(outliersInRow, 4);
        delay.writeTo(out);
        out.bits(chosen.code(), 3);
        fast.writeTo(out);
        slow.writeTo(out);
        out.varint(windowsSinceFit);
        out.bits(misses, 2);
        out.flag(fitted != null);
        if (fitted != null) {
            fitted.writeTo(out);
        }
        writeTracks(out);
    }

    /** Models that know nothing yet, and those of most items, go along with the mean. */
    private void writeTracks(PackedOutput out) {
        ModelTrack mean = tracks[DemandModel.MEAN.code()];
        mean.writeTo(out);
        for (ModelTrack track : tracks) {
            if (track != mean) {
                boolean same = track.saysWhat(mean);
                out.flag(same);
                if (!same) {
                    track.writeTo(out);
                }
            }
        }
    }

    private void readTracks(PackedInput in) {
        ModelTrack mean = tracks[DemandModel.MEAN.code()];
        mean.readFrom(in);
        for (ModelTrack track : tracks) {
            if (track != mean && in.flag()) {
                track.startFrom(mean);
            } else if (track != mean) {
                track.readFrom(in);
            }
        }
    }

    /** Reads what {@link #writeTo} appended. */
    public static DemandSeries readFrom(PackedInput in) {
        in.version(4, VERSION, "demand series");
        DemandSeries series = new DemandSeries(RegionHistory.readFrom(in), Prior.VAGUE);
        series.next = series.history.newestWindow() + in.signedVarint();
        series.closedWindows = in.varint();
        series.outliersInRow = (int) in.bits(4);
        series.delay.readFrom(in);
        series.chosen = DemandModel.ofCode((int) in.bits(3));
        series.fast.readFrom(in);
        series.slow.readFrom(in);
        series.windowsSinceFit = (int) in.varint();
        series.misses = (int) in.bits(2);
        if (in.flag()) {
            series.fitted = SeriesForecaster.readFrom(in);
        }
        series.readTracks(in);
        return series;
    }
}
