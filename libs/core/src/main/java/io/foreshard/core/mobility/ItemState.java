package io.foreshard.core.mobility;

import io.foreshard.core.Region;
import io.foreshard.core.anomaly.ItemWatch;
import io.foreshard.core.forecast.CountedSeries;
import io.foreshard.core.forecast.DemandSeries;
import io.foreshard.core.forecast.RegionChange;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import io.foreshard.core.window.RegionHistory;
import io.foreshard.core.window.WindowSize;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * All that is kept of one item: a demand series for each region that asked for it, and its runs. Changed by
 * {@link ItemAnalyzer} only; stored as {@link #toBytes}. Not thread-safe.
 */
public final class ItemState {

    private static final int VERSION = 5;

    static final int MAX_REGIONS = 1024;

    ItemSeries series = new ItemSeries(new ItemModels());
    final RunTracker runs = new RunTracker();
    ItemWatch watch = new ItemWatch();
    final AccessPrice price = new AccessPrice();
    long accesses;

    /** No window before this one is open for any region; the analyzer keeps it, so that an access does not read every series. */
    long closedBefore = Long.MIN_VALUE;

    /** The state of an item that was never accessed. */
    public ItemState() {}

    /**
     * Takes the history and the models out of this state, so that they can be stored apart. What remains suffices to count most accesses.
     *
     * @return empty if they have not been loaded since they were last detached, and so are unchanged
     */
    public Optional<ItemModels> detachModels() {
        return series.detach();
    }

    /** Names where the models that were detached last are found. They are asked for only when they are needed, and at most once. */
    public void loadModelsFrom(Supplier<ItemModels> stored) {
        series.loadFrom(stored);
    }

    /** The latest run, absent before the first access. */
    public Optional<Run> currentRun() {
        return runs.current();
    }

    /** Returns the present run as it stands, to be published under this mark. */
    public Optional<RunChange> runAt(String mark) {
        return runs.current().map(run -> new RunChange(run, runs.previous(), mark));
    }

    /** Accesses since the first one. */
    public long accesses() {
        return accesses;
    }

    /**
     * Takes in the latency that was reported with accesses.
     *
     * @param accesses at least 1
     * @param distanceMillis the round trip between their region and the item's home, 0 for local accesses
     */
    public void measure(long accesses, double meanLatencyMillis, double distanceMillis) {
        price.measure(accesses, meanLatencyMillis, distanceMillis);
    }

    /** Returns how many round trips a remote access was measured to take; at least 1, and 1 if no latency was reported. */
    public double roundTripsPerAccess() {
        return price.roundTripsPerAccess();
    }

    /** Event time of the latest access, ms; empty before the first. */
    public Optional<Long> lastAccessMillis() {
        return currentRun().map(run -> runs.latestMillis());
    }

    /** Returns for each region that has asked for the item its accesses in so many windows, beginning with the given one. */
    public SortedMap<Region, List<Integer>> counts(long firstWindow, int windows) {
        SortedMap<Region, List<Integer>> counts = new TreeMap<>();
        series.whole()
                .forEach((region, demand) -> counts.put(
                        region,
                        LongStream.range(firstWindow, firstWindow + windows)
                                .mapToObj(demand.history()::total)
                                .toList()));
        return counts;
    }

    /** Names the fitted model of a region for people, if that is the one that forecasts. */
    public Optional<String> describeFittedModel(Region region) {
        return Optional.ofNullable(series.whole().get(region)).flatMap(DemandSeries::describeFittedModel);
    }

    /** The first window that is not closed for every region; empty before the first access. */
    public OptionalLong firstOpenWindow() {
        long first = Long.MAX_VALUE;
        for (CountedSeries demand : series.counted().values()) {
            first = Math.min(first, demand.nextWindow());
        }
        return series.counted().isEmpty() ? OptionalLong.empty() : OptionalLong.of(first);
    }

    /** The first window of which anything is known, from whatever region; {@code Long.MAX_VALUE} before the first access. */
    long knownSince() {
        long first = Long.MAX_VALUE;
        for (DemandSeries demand : series.whole().values()) {
            first = Math.min(first, demand.history().firstWindow());
        }
        return first;
    }

    /** Returns the first window that shows where the item is used now, which is a later one than {@link #knownSince} after a relocation. */
    long settledSince(long present, WindowSize windows) {
        long known = knownSince();
        Collection<DemandSeries> all = series.whole().values();
        if (all.size() < 2) {
            return known;
        }
        List<RegionHistory> histories = all.stream().map(DemandSeries::history).toList();
        return RegionChange.firstWindowAfter(histories, known, present, windows).orElse(known);
    }

    /** Adds a region that was never seen, whose first window may lie before those that are closed for the others. */
    void begin(Region region, DemandSeries demand) {
        series.whole().put(region, demand);
        closedBefore = Math.min(closedBefore, demand.nextWindow());
    }

    /** This state, packed, with its version in front. Models that are detached are left out. */
    public byte[] toBytes() {
        PackedOutput out = new PackedOutput();
        out.bits(VERSION, 8);
        out.varint(accesses);
        runs.writeTo(out);
        series.writeTo(out);
        watch.writeTo(out, series.counted().keySet());
        price.writeTo(out);
        firstOpenWindow().ifPresent(open -> writeProgressTo(out, open));
        return out.toByteArray();
    }

    /** Late accesses are counted in a later visit, and only the window that event time had reached shows how late they were. */
    private void writeProgressTo(PackedOutput out, long openWindow) {
        watch.writeFiguresTo(out, openWindow);
        writeWindow(out, closedBefore, openWindow);
        series.counted().values().forEach(counted -> writeWindow(out, counted.presentWindow(), openWindow));
    }

    private void readProgressFrom(PackedInput in, long openWindow) {
        watch.readFiguresFrom(in, openWindow);
        closedBefore = readWindow(in, openWindow);
        series.counted().values().forEach(counted -> counted.restorePresentWindow(readWindow(in, openWindow)));
    }

    private static void writeWindow(PackedOutput out, long window, long openWindow) {
        out.flag(window != Long.MIN_VALUE);
        if (window != Long.MIN_VALUE) {
            out.signedVarint(window - openWindow);
        }
    }

    private static long readWindow(PackedInput in, long openWindow) {
        return in.flag() ? openWindow + in.signedVarint() : Long.MIN_VALUE;
    }

    /**
     * Reads what {@link #toBytes} returned.
     *
     * @throws IllegalArgumentException if the bytes are no such state
     */
    public static ItemState fromBytes(byte[] bytes) {
        PackedInput in = new PackedInput(bytes);
        in.version(8, VERSION, "item state");
        ItemState state = new ItemState();
        state.accesses = in.varint();
        state.runs.readFrom(in);
        state.series = ItemSeries.readFrom(in);
        state.watch = ItemWatch.readFrom(in, state.series.counted().keySet());
        state.price.readFrom(in);
        state.firstOpenWindow().ifPresent(open -> state.readProgressFrom(in, open));
        return state;
    }
}
