package io.foreshard.core.anomaly;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.PredictiveDistribution;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import org.jspecify.annotations.Nullable;

/**
 * What alarms keep of one item and region: the three sums of evidence, the region's weight in the item's accesses, and what was worked out
 * for the open window when the last one closed, so that an access costs a few additions. Not thread-safe. Packed into 6 to 13 bytes,
 * and about 10 more for the figures of each excursion that may still be reported.
 */
final class RegionDetectorState {

    private static final int MAX_COUNT = Integer.MAX_VALUE;

    /** Of accesses during a shift to the region: one in ten still comes from elsewhere. */
    private static final double SHIFTED_SHARE = 0.9;

    /** A region with half of the accesses is no news, however long it asks. */
    private static final double DOMINANT_SHARE = 0.5;

    private static final double MIN_SHARE = 0.005;

    /** Levels that show how restless a region is, and how often they are usually reached per window. */
    private static final int MODERATE_COUNT = 2;

    private static final int MODERATE_RUN = 4;
    private static final double USUAL_COUNTS = 0.03;
    private static final double USUAL_RUNS = 0.01;

    final Region region;
    final Excursion rise = new Excursion();
    final Excursion fall = new Excursion();
    final Excursion shift = new Excursion();

    /** The figures of the three excursions. */
    private CountSum risen = CountSum.EMPTY;

    private CountSum fallen = CountSum.EMPTY;
    private ShareSum shifted = ShareSum.EMPTY;

    private final Restlessness counts = new Restlessness();
    private final Restlessness runs = new Restlessness();

    /** Accesses, the old ones faded. */
    double weight;

    /** Predicted for the open window; 0 before one was closed. */
    double mean;

    private int dispersion;
    private boolean young = true;
    private int restlessCounts = 2;
    private int restlessRuns = 2;

    /** Below this count the open window is no spike, whatever has been learnt of thresholds. */
    private int spikeFrom = MAX_COUNT;

    /** What the open window was compared with last, and how; null after a restore. */
    private @Nullable PredictiveDistribution ahead;

    private @Nullable RateRatio riseAhead;
    private double share = MIN_SHARE;
    private double gain;
    private double loss;

    RegionDetectorState(Region region) {
        this.region = region;
    }

    /** Notes what is predicted for the open window. */
    void expect(PredictiveDistribution next, long closedBefore, long closedNow) {
        RateRatio above = riseOver(next);
        double count = Math.ceil((Trial.MIN_EVIDENCE - rise.value() - above.offset()) / above.slope());
        spikeFrom = (int) Math.max(2, Math.min(MAX_COUNT - 1, count));
        mean = PackedOutput.rounded16(next.mean());
        dispersion = Stratum.dispersion(next.mean(), next.variance());
        young = Stratum.isYoung(closedNow);
        counts.fade(closedBefore, closedNow);
        runs.fade(closedBefore, closedNow);
        restlessCounts = Stratum.restlessness(counts.perWindow(closedNow, USUAL_COUNTS) / USUAL_COUNTS);
        restlessRuns = Stratum.restlessness(runs.perWindow(closedNow, USUAL_RUNS) / USUAL_RUNS);
    }

    /** The evidence of counts above a prediction, which is asked for twice: when it is made and when its window is closed. */
    @SuppressWarnings("ReferenceEquality") // an equal one is computed again
    RateRatio riseOver(PredictiveDistribution predicted) {
        if (riseAhead == null || ahead != predicted) {
            riseAhead = RateRatio.rise(predicted);
            ahead = predicted;
        }
        return riseAhead;
    }

    /** Whether a count of the open window may be a spike. */
    boolean maySpike(int total) {
        return total >= spikeFrom && !rise.isReported();
    }

    /** Notes that an excursion got higher. */
    void reached(AnomalyKind kind, int above, int upTo) {
        boolean shifts = kind == AnomalyKind.REGION_SHIFT;
        int moderate = shifts ? MODERATE_RUN : MODERATE_COUNT;
        if (above < moderate && upTo >= moderate) {
            (shifts ? runs : counts).add();
        }
    }

    /** The stratum of its counts in the open window. */
    int countStratum() {
        return Stratum.of(mean, dispersion, restlessCounts, young);
    }

    /** @param total accesses expected in the open window from all regions */
    int shiftStratum(double total) {
        return Stratum.ofShare(total, share, restlessRuns, young);
    }

    /** Works out from the share what an access adds: {@code log(0.9/p)} one from here, {@code log(0.1/(1 − p))} another. */
    void share(double predicted) {
        share = Math.max(MIN_SHARE, predicted);
        boolean news = share < DOMINANT_SHARE;
        gain = news ? Excursion.rounded(Math.log(SHIFTED_SHARE / share)) : 0;
        loss = Excursion.rounded(Math.log((1 - SHIFTED_SHARE) / (1 - Math.min(DOMINANT_SHARE, share))));
    }

    double share() {
        return share;
    }

    /** Whether a shift to this region would be news. */
    boolean isTested() {
        return gain > 0;
    }

    /** Adds accesses of the item, from whatever region, to the evidence for a shift to this one. */
    void accessed(ItemAlarms.Accesses accesses) {
        long count = accesses.count();
        boolean here = region.equals(accesses.region());
        if (here || shift.value() > 0) {
            shift.add(count * (here ? gain : loss));
            shifted = shift.isPending()
                    ? shifted.plus(accesses.firstMillis(), count, here ? count : 0, share)
                    : ShareSum.EMPTY;
        }
    }

    ShareSum shifted() {
        return shifted;
    }

    /** Returns the excursion of spikes or of drops. */
    Excursion excursion(AnomalyKind kind) {
        return kind == AnomalyKind.SPIKE ? rise : fall;
    }

    /** Returns the figures of spikes or of drops. */
    CountSum sum(AnomalyKind kind) {
        return kind == AnomalyKind.SPIKE ? risen : fallen;
    }

    void keep(AnomalyKind kind, CountSum sum) {
        if (kind == AnomalyKind.SPIKE) {
            risen = sum;
        } else {
            fallen = sum;
        }
    }

    /** Spares the accesses of a habit the look at the history, until the open window's count reaches the next power of two. */
    void postponeSpike(int total) {
        spikeFrom = (int) Math.min(MAX_COUNT, 2L * Integer.highestOneBit(total));
    }

    void writeFiguresTo(PackedOutput out, long openWindow) {
        risen.writeTo(out, openWindow);
        fallen.writeTo(out, openWindow);
        shifted.writeTo(out);
        rise.writeHoldTo(out);
        fall.writeHoldTo(out);
        shift.writeHoldTo(out);
    }

    void readFiguresFrom(PackedInput in, long openWindow) {
        risen = CountSum.readFrom(in, openWindow);
        fallen = CountSum.readFrom(in, openWindow);
        shifted = ShareSum.readFrom(in);
        rise.readHoldFrom(in);
        fall.readHoldFrom(in);
        shift.readHoldFrom(in);
    }

    void writeTo(PackedOutput out) {
        out.float24(weight);
        out.float16(mean);
        out.bits(dispersion, 2);
        out.flag(young);
        out.bits(restlessCounts, 3);
        out.bits(restlessRuns, 3);
        counts.writeTo(out);
        runs.writeTo(out);
        out.flag(spikeFrom < MAX_COUNT);
        if (spikeFrom < MAX_COUNT) {
            out.varint(spikeFrom);
        }
        rise.writeTo(out);
        fall.writeTo(out);
        shift.writeTo(out);
    }

    static RegionDetectorState readFrom(Region region, PackedInput in) {
        RegionDetectorState watch = new RegionDetectorState(region);
        watch.weight = in.float24();
        watch.mean = in.float16();
        watch.dispersion = Math.min(2, (int) in.bits(2));
        watch.young = in.flag();
        watch.restlessCounts = Math.min(4, (int) in.bits(3));
        watch.restlessRuns = Math.min(4, (int) in.bits(3));
        watch.counts.readFrom(in);
        watch.runs.readFrom(in);
        if (in.flag()) {
            watch.spikeFrom = in.count(MAX_COUNT);
        }
        watch.rise.readFrom(in);
        watch.fall.readFrom(in);
        watch.shift.readFrom(in);
        return watch;
    }
}
