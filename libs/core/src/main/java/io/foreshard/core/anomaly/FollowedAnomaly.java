package io.foreshard.core.anomaly;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.PredictiveDistribution;
import io.foreshard.core.window.WindowSize;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Measures an anomaly after its first report, which comes as soon as the evidence suffices and so says little of its size. Not thread-safe.
 *
 * <p>The period grows by each further window that is unusual in the same way. The models soon take a long burst or outage for normal, so windows are compared
 * with what was usual before the anomaly. It ends with an ordinary window, or after {@value #MAX_WINDOWS} windows. The detector may stay silent for some
 * time after that, and a large relapse then reopens the anomaly, because nothing else would show it.
 *
 * <p>An access costs an addition. The number of updates per window grows with the logarithm of its accesses.
 *
 * <p>A relapse is large if one window adds half of the first burst's excess, or ten times the upper end of the usual interval.
 */
public final class FollowedAnomaly {

    private static final int MAX_WINDOWS = 48;

    /** Visitors pause, so only this many ordinary windows in a row end a shift or a new region. */
    private static final int WINDOWS_THAT_END_A_VISIT = 3;

    /** Within a window, an update takes this share of further accesses, and at least the number below. */
    private static final double UPDATE_STEP = 0.1;

    private static final int MIN_UPDATE_ACCESSES = 10;

    /** An outage gives all items a drop, so drops are updated only when they have grown by this share. */
    private static final double DROP_STEP = 0.25;

    /** Within one window, a relapse must add this share to the anomaly's size, or have so many times the upper end of the usual interval. */
    private static final double MIN_RELAPSE = 0.5;

    private static final double MIN_RELAPSE_OVER_USUAL = 10;

    /** No rate is known to be below one access in twenty windows. */
    private static final double MIN_MEAN = 0.05;

    /** The demand for the item from the anomaly's region. Questions about counts may load the item's models. */
    public interface Demand {

        WindowSize windows();

        ItemWatch item();

        int count(long window);

        long countOfAllRegions(long window);

        /** Returns the usual counts of so many windows, by what was known before the first of them; empty if that was too little. */
        Optional<double[]> usualCounts(long firstWindow, int windows);

        /** Returns the first window that stays open when event time is in the given one. */
        long firstOpenAt(long presentWindow);
    }

    /** The figures to publish. The severity is that of the first report, raised by as much as the count has become less probable. */
    public record Update(AnomalySize size, double severity, boolean ended) {}

    private final Region region;
    private final AnomalyKind kind;
    private final long sinceMillis;
    private final long firstWindowEndMillis;
    private final AnomalySize first;
    private final double firstSeverity;

    /** The region's usual share of the item's accesses, for the kinds that are about shares. */
    private final double share;

    private Progress progress;

    /** Accesses from the region, and from all regions, in windows that {@link #progress} covers already. */
    private long added;

    private long addedOfAll;
    private long lastAddedMillis;
    private long accessesUntilUpdate;
    private double publishedMagnitude;

    /**
     * @param nextMillis the start of the first window that is not judged
     * @param gap the ordinary windows after the period, which join it if an unusual one follows
     */
    private record Progress(AnomalySize size, long nextMillis, Gap gap, boolean ended) {}

    private record Gap(int windows, long observed, double expected) {
        static final Gap NONE = new Gap(0, 0, 0);
    }

    public FollowedAnomaly(Anomaly reported, Demand demand) {
        region = reported.region();
        kind = reported.kind();
        sinceMillis = reported.sinceMillis();
        firstWindowEndMillis = reported.windowEndMillis();
        first = AnomalySize.of(reported);
        firstSeverity = reported.severity();
        share = kind == AnomalyKind.NEW_REGION
                ? reported.expected() / reported.observed()
                : demand.item().watch(region).share();
        progress = new Progress(first, firstWindowEndMillis, Gap.NONE, /* ended= */ false);
        publishedMagnitude = first.magnitude();
        accessesUntilUpdate = step(UPDATE_STEP * first.observed());
    }

    /** Reads what {@link #writeTo} wrote. */
    public FollowedAnomaly(DataInput in) throws IOException {
        region = new Region(in.readUTF());
        kind = AnomalyKind.valueOf(in.readUTF());
        sinceMillis = in.readLong();
        firstWindowEndMillis = in.readLong();
        first = AnomalySize.readFrom(in);
        firstSeverity = in.readDouble();
        share = in.readDouble();
        progress = new Progress(
                AnomalySize.readFrom(in),
                in.readLong(),
                new Gap(in.readInt(), in.readLong(), in.readDouble()),
                in.readBoolean());
        added = in.readLong();
        addedOfAll = in.readLong();
        lastAddedMillis = in.readLong();
        accessesUntilUpdate = in.readLong();
        publishedMagnitude = in.readDouble();
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeUTF(region.name());
        out.writeUTF(kind.name());
        out.writeLong(sinceMillis);
        out.writeLong(firstWindowEndMillis);
        first.writeTo(out);
        out.writeDouble(firstSeverity);
        out.writeDouble(share);
        progress.size.writeTo(out);
        out.writeLong(progress.nextMillis);
        out.writeInt(progress.gap.windows);
        out.writeLong(progress.gap.observed);
        out.writeDouble(progress.gap.expected);
        out.writeBoolean(progress.ended);
        out.writeLong(added);
        out.writeLong(addedOfAll);
        out.writeLong(lastAddedMillis);
        out.writeLong(accessesUntilUpdate);
        out.writeDouble(publishedMagnitude);
    }

    public Region region() {
        return region;
    }

    public AnomalyKind kind() {
        return kind;
    }

    public boolean hasEnded() {
        return progress.ended;
    }

    /** Whether it has ended and cannot be reopened. */
    public boolean isOver(Demand demand) {
        return progress.ended
                && (kind != AnomalyKind.SPIKE
                        || !demand.item().watch(region).rise.isReported()
                        || demand.windows().indexOf(progress.nextMillis) >= limit(demand.windows()));
    }

    /** Counts accesses of the item, and returns whether it is time to ask for the figures {@link #soFar}. */
    public boolean count(Region from, long millis, long accesses) {
        boolean here = from.equals(region);
        if (millis >= sinceMillis && millis < Math.max(firstWindowEndMillis, progress.size.untilMillis())) {
            addedOfAll += accesses;
            if (here) {
                added += accesses;
                lastAddedMillis = Math.max(lastAddedMillis, millis);
            }
        }
        if (!here || kind == AnomalyKind.DROP) {
            return false;
        }
        accessesUntilUpdate -= accesses;
        return accessesUntilUpdate <= 0;
    }

    /** Returns the figures with the open windows up to an event time, if they are news. An open window cannot show a drop or an end. */
    public Optional<Update> soFar(long millis, Demand demand) {
        takeAdded();
        long window = demand.windows().indexOf(millis);
        AnomalySize size = sizeAt(millis, demand);
        if (size.magnitude() == publishedMagnitude) {
            accessesUntilUpdate = step(demand.count(window));
            return Optional.empty();
        }
        accessesUntilUpdate = step(UPDATE_STEP * size.observed());
        return Optional.of(publish(size, progress.ended && size.equals(progress.size)));
    }

    /** Judges the windows that close when event time is in the given one. Call it before the history clips their counts. */
    public Optional<Update> close(long presentWindow, Demand demand) {
        long upTo = demand.firstOpenAt(presentWindow);
        if (demand.windows().startOf(upTo) < progress.nextMillis) {
            return Optional.empty();
        }
        takeAdded();
        boolean hadEnded = progress.ended;
        progress = judge(upTo, Long.MAX_VALUE, demand);
        double step = kind == AnomalyKind.DROP ? DROP_STEP * publishedMagnitude : 0;
        return progress.ended != hadEnded || progress.size.magnitude() > publishedMagnitude + step
                ? Optional.of(publish(progress.size, progress.ended))
                : Optional.empty();
    }

    /** Returns the final figures, unless they are published. The open windows are left to the anomaly that takes this one's place. */
    public Optional<Update> end() {
        takeAdded();
        return endWith(progress.size);
    }

    /** Returns the final figures with the open windows up to an event time, unless they are published. */
    public Optional<Update> endAt(long millis, Demand demand) {
        takeAdded();
        return endWith(sizeAt(millis, demand));
    }

    private Optional<Update> endWith(AnomalySize size) {
        return progress.ended && size.equals(progress.size) && size.magnitude() == publishedMagnitude
                ? Optional.empty()
                : Optional.of(publish(size, /* ended= */ true));
    }

    private AnomalySize sizeAt(long millis, Demand demand) {
        return kind == AnomalyKind.DROP
                ? progress.size
                : judge(demand.windows().indexOf(millis) + 1, millis, demand).size;
    }

    private void takeAdded() {
        double expected = isAboutShare() ? share * addedOfAll : 0;
        AnomalySize size = progress.size.plus(lastAddedMillis, added, expected, first.dispersion());
        progress = new Progress(size, progress.nextMillis, progress.gap, progress.ended);
        added = 0;
        addedOfAll = 0;
    }

    /** Returns the progress after the windows before {@code upTo}, and changes nothing. */
    private Progress judge(long upTo, long latestMillis, Demand demand) {
        WindowSize windows = demand.windows();
        long from = windows.indexOf(progress.nextMillis);
        long limit = limit(windows);
        double[] expected = expectedCounts(from, (int) Math.max(0, Math.min(upTo, limit) - from), demand);
        Progress judged = progress;
        for (int i = 0; i < expected.length; i++) {
            long end = Math.min(latestMillis, windows.endOf(from + i));
            judged = after(judged, end, demand.count(from + i), expected[i]);
        }
        return new Progress(judged.size, judged.nextMillis, judged.gap, judged.ended || upTo >= limit);
    }

    private Progress after(Progress before, long endMillis, int observed, double expected) {
        Gap gap = new Gap(before.gap.windows + 1, before.gap.observed + observed, before.gap.expected + expected);
        boolean mayGrow = !before.ended
                || (kind == AnomalyKind.SPIKE
                        && gap.observed > gap.expected
                        && isRelapse(before.size, observed, expected));
        if (mayGrow && isUnusual(observed, expected)) {
            AnomalySize size = before.size.plus(endMillis, gap.observed, gap.expected, first.dispersion());
            return new Progress(size, endMillis, Gap.NONE, /* ended= */ false);
        }
        return new Progress(before.size, endMillis, gap, !isAboutShare() || gap.windows >= WINDOWS_THAT_END_A_VISIT);
    }

    private boolean isRelapse(AnomalySize size, int observed, double expected) {
        double upper = usual(expected).quantile(AlarmEvidence.UPPER_PROBABILITY);
        return observed - expected >= step(Math.min(MIN_RELAPSE * size.magnitude(), MIN_RELAPSE_OVER_USUAL * upper));
    }

    private PredictiveDistribution usual(double expected) {
        return AnomalySize.count(Math.max(MIN_MEAN, expected), first.dispersion());
    }

    private boolean isUnusual(int observed, double expected) {
        PredictiveDistribution usual = usual(expected);
        return switch (kind) {
            case SPIKE -> observed > usual.quantile(AlarmEvidence.UPPER_PROBABILITY);
            case DROP -> observed == 0 || observed < usual.quantile(AlarmEvidence.LOWER_PROBABILITY);
            case NEW_REGION, REGION_SHIFT -> observed > 2 * expected;
        };
    }

    private double[] expectedCounts(long from, int count, Demand demand) {
        double[] expected = new double[count];
        if (count == 0 || isAboutShare()) {
            Arrays.setAll(expected, i -> share * demand.countOfAllRegions(from + i));
            return expected;
        }
        long begin = demand.windows().indexOf(sinceMillis);
        int passed = (int) (from - begin);
        Arrays.fill(expected, first.expected() / Math.max(1, demand.windows().indexOf(firstWindowEndMillis) - begin));
        return demand.usualCounts(begin, passed + count)
                .map(usual -> Arrays.copyOfRange(usual, passed, passed + count))
                .orElse(expected);
    }

    private Update publish(AnomalySize size, boolean ended) {
        publishedMagnitude = size.magnitude();
        double growth = Math.max(0, size.surprise(first.dispersion()) - first.surprise(first.dispersion()));
        return new Update(size, Math.min(ItemAlarms.MAX_SEVERITY, firstSeverity + growth), ended);
    }

    private long limit(WindowSize windows) {
        return windows.indexOf(firstWindowEndMillis) + MAX_WINDOWS;
    }

    private boolean isAboutShare() {
        return kind == AnomalyKind.NEW_REGION || kind == AnomalyKind.REGION_SHIFT;
    }

    private static long step(double accesses) {
        return Math.max(MIN_UPDATE_ACCESSES, (long) accesses);
    }
}
