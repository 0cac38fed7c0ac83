package io.foreshard.core.anomaly;

import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Learns from many items how often each test's statistic reaches which level when nothing is wrong, and so which threshold keeps
 * a rate of false alarms. Not thread-safe; one for each parallel instance, stored with the population's
 * profile. At most some kilobytes, whatever the number of items.
 *
 * <p>With {@code c(l)} excursions that reached level {@code l} in {@code n} tested windows of one {@link Stratum}, the rate of
 * {@code l} is {@code N(l) = N(1) · q(1) ⋯ q(l−1)}, where {@code q(l)} is the share of the excursions at {@code l} that reach
 * {@code l + 1}: {@code (c(l+1) + w·Q(l)) / (c(l) + w)}, shrunk to that of all strata of the kind that are as restless, {@code Q}, this one to that of all, and that to the
 * {@code 1/e} that a likelihood ratio's martingale promises (Ville 1939): with few data the threshold is the theory's. The logarithm is
 * linear between levels.
 *
 * <p>True anomalies are rare and extreme: levels that are reached less than {@value #TRUSTED} times as often as the rate asked for are not
 * believed, but extrapolated with the mean of the last {@value #EXTRAPOLATED_BY} believed {@code log q}: an exponential tail. What that gets
 * wrong for a whole kind is corrected by the square of alarms budgeted over alarms reported, at most by a factor of {@value #MAX_CORRECTION}, so
 * that many true alarms cannot silence it.
 */
public final class AlarmCalibrator {

    private static final int VERSION = 2;

    /** Excursions, and windows, that the prior knowledge is worth. */
    private static final double PRIOR_EXCURSIONS = 8;

    private static final double PRIOR_WINDOWS = 200;

    /** Excursions per window that reach level 1, before anything was seen. */
    private static final double PRIOR_RATE = 0.1;

    /** New regions are reported until they turn out to be too many. */
    private static final double PRIOR_RATE_OF_NEW_REGIONS = 1e-6;

    private static final double THEORY = Math.exp(-1);
    private static final double TRUSTED = 2;
    private static final int EXTRAPOLATED_BY = 8;

    /** Alarms, reported and budgeted alike, that the trust in the tails is worth. */
    private static final double PRIOR_REPORTED = 10;

    private static final float MAX_REPORTED = 4096;
    private static final double MAX_CORRECTION = 2.5;
    private static final double MAX_CONTINUING = 0.97;

    private final Map<AnomalyKind, Strata> kinds = new EnumMap<>(AnomalyKind.class);

    /** Used anew by each computation. */
    private final Slope slope = new Slope();

    /** The last result of {@link #newRegionThreshold}, for which rate, and the windows it rested on; 0 before and when a region was new. */
    private double newRegionThreshold;

    private double newRegionRate;
    private double newRegionWindows;

    /** One that has seen nothing. */
    public AlarmCalibrator() {
        for (AnomalyKind kind : AnomalyKind.values()) {
            kinds.put(kind, new Strata(kind == AnomalyKind.NEW_REGION ? PRIOR_RATE_OF_NEW_REGIONS : PRIOR_RATE));
        }
    }

    /** A statistic was tested in so many windows. */
    void expose(Trial trial, int windows) {
        expose(trial.kind(), trial.stratum(), windows);
        strata(trial.kind()).budgeted += (float) (windows * trial.perWindow());
    }

    /** An excursion was reported. */
    void reported(AnomalyKind kind) {
        Strata strata = strata(kind);
        strata.reported++;
        if (strata.reported > MAX_REPORTED) {
            strata.reported /= 2;
            strata.budgeted /= 2;
        }
    }

    /** So many windows were tested. */
    void expose(AnomalyKind kind, int stratum, int windows) {
        Strata strata = strata(kind);
        strata.of(stratum).expose(windows);
        strata.alike(stratum).expose(windows);
        strata.all.expose(windows);
    }

    /** An excursion that had reached level {@code above} reached {@code upTo}. */
    void reach(AnomalyKind kind, int stratum, int above, int upTo) {
        if (upTo > above) {
            Strata strata = strata(kind);
            strata.of(stratum).reach(above, upTo);
            strata.alike(stratum).reach(above, upTo);
            strata.all.reach(above, upTo);
            newRegionWindows = kind == AnomalyKind.NEW_REGION ? 0 : newRegionWindows;
        }
    }

    /**
     * The statistic above which ordinary behaviour gets at the given rate.
     *
     * @param perWindow excursions a tested window, above 0
     */
    double threshold(AnomalyKind kind, int stratum, double perWindow) {
        Strata strata = strata(kind);
        return threshold(strata, stratum, perWindow * strata.correction());
    }

    /**
     * That of new regions, which is asked for at every window's end: worked out again when one was seen, and when the windows have
     * become so many more that it has moved by a hundredth of a nat.
     */
    double newRegionThreshold(double perWindow) {
        double windows = strata(AnomalyKind.NEW_REGION).all.exposure() + PRIOR_WINDOWS;
        if (newRegionRate != perWindow || windows > 1.01 * newRegionWindows || windows < newRegionWindows) {
            newRegionThreshold = threshold(AnomalyKind.NEW_REGION, 0, perWindow);
            newRegionRate = perWindow;
            newRegionWindows = windows;
        }
        return newRegionThreshold;
    }

    private double threshold(Strata strata, int stratum, double perWindow) {
        TailCounts own = strata.of(stratum);
        TailCounts alike = strata.alike(stratum);
        double rate = strata.baseRate(own, alike);
        if (rate <= perWindow) {
            return 1;
        }
        slope.clear();
        int level = 1;
        while (level < TailCounts.LEVELS && rate > TRUSTED * perWindow) {
            double next = rate * strata.continuing(own, alike, level);
            slope.add(next / rate);
            if (next <= perWindow) {
                break;
            }
            rate = next;
            level++;
        }
        return level + Math.log(rate / perWindow) / slope.steepness();
    }

    /** How often an excursion of ordinary behaviour reaches a statistic, a tested window. */
    double rate(AnomalyKind kind, int stratum, double statistic) {
        Strata strata = strata(kind);
        TailCounts own = strata.of(stratum);
        TailCounts alike = strata.alike(stratum);
        double log = Math.log(strata.baseRate(own, alike));
        int whole = (int) Math.min(TailCounts.LEVELS - 1, Math.max(1, Math.floor(statistic)));
        slope.clear();
        for (int level = 1; level < whole; level++) {
            double share = strata.continuing(own, alike, level);
            slope.add(share);
            log += Math.log(share);
        }
        return Math.exp(log - slope.steepness() * Math.max(0, statistic - whole));
    }

    /** Takes in a share of what another instance has learnt. */
    public void add(AlarmCalibrator other, double share) {
        newRegionWindows = 0;
        other.kinds.forEach((kind, strata) -> strata(kind).add(strata, share));
    }

    private Strata strata(AnomalyKind kind) {
        return Objects.requireNonNull(kinds.get(kind));
    }

    /** Appends this calibrator. */
    public void writeTo(PackedOutput out) {
        out.bits(VERSION, 4);
        kinds.values().forEach(strata -> strata.writeTo(out));
        out.float64(newRegionThreshold);
        out.float64(newRegionRate);
        out.float64(newRegionWindows);
    }

    /** Reads what {@link #writeTo} appended. */
    public static AlarmCalibrator readFrom(PackedInput in) {
        in.version(4, VERSION, "alarm calibrator");
        AlarmCalibrator read = new AlarmCalibrator();
        read.kinds.values().forEach(strata -> strata.readFrom(in));
        read.newRegionThreshold = in.float64();
        read.newRegionRate = in.float64();
        read.newRegionWindows = in.float64();
        return read;
    }

    /** Mean steepness, {@code −log q}, of the last levels; that of theory before the first. */
    private static final class Slope {

        private final double[] shares = new double[EXTRAPOLATED_BY];
        private int count;

        void clear() {
            count = 0;
        }

        void add(double share) {
            shares[count % EXTRAPOLATED_BY] = share;
            count++;
        }

        double steepness() {
            if (count == 0) {
                return 1;
            }
            double product = 1;
            int used = Math.min(count, EXTRAPOLATED_BY);
            for (int i = 0; i < used; i++) {
                product *= shares[i];
            }
            return -Math.log(product) / used;
        }
    }

    /** The strata of one kind, those that were seen, and all together. */
    private static final class Strata {

        private final TailCounts all = new TailCounts();
        private final TailCounts[] byRestlessness = new TailCounts[Stratum.RESTS];
        private float reported;
        private float budgeted;

        private final double priorRate;

        Strata(double priorRate) {
            this.priorRate = priorRate;
            Arrays.setAll(byRestlessness, unseen -> new TailCounts());
        }

        /** Those of all strata that are as restless. */
        TailCounts alike(int stratum) {
            return byRestlessness[Stratum.restlessnessOf(stratum)];
        }

        double baseRate(TailCounts own, TailCounts alike) {
            return baseRate(own, baseRate(alike, baseRate(all, priorRate)));
        }

        private static double baseRate(TailCounts counts, double prior) {
            return (counts.reached(1) + prior * PRIOR_WINDOWS) / (counts.exposure() + PRIOR_WINDOWS);
        }

        double continuing(TailCounts own, TailCounts alike, int level) {
            double pooled = continuing(alike, level, continuing(all, level, THEORY));
            return Math.min(MAX_CONTINUING, continuing(own, level, pooled));
        }

        private static double continuing(TailCounts counts, int level, double prior) {
            return (counts.reached(level + 1) + prior * PRIOR_EXCURSIONS) / (counts.reached(level) + PRIOR_EXCURSIONS);
        }

        double correction() {
            double ratio = (budgeted + PRIOR_REPORTED) / (reported + PRIOR_REPORTED);
            return Math.max(1 / MAX_CORRECTION, Math.min(MAX_CORRECTION, ratio * ratio));
        }

        private final @Nullable TailCounts[] each = new @Nullable TailCounts[Stratum.COUNT];

        TailCounts of(int stratum) {
            TailCounts counts = each[stratum];
            if (counts == null) {
                counts = new TailCounts();
                each[stratum] = counts;
            }
            return counts;
        }

        void add(Strata other, double share) {
            all.add(other.all, share);
            reported += (float) (share * other.reported);
            budgeted += (float) (share * other.budgeted);
            for (int i = 0; i < byRestlessness.length; i++) {
                byRestlessness[i].add(other.byRestlessness[i], share);
            }
            for (int i = 0; i < Stratum.COUNT; i++) {
                TailCounts counts = other.each[i];
                if (counts != null) {
                    of(i).add(counts, share);
                }
            }
        }

        void writeTo(PackedOutput out) {
            all.writeTo(out);
            out.float32(reported);
            out.float32(budgeted);
            Arrays.stream(each).forEach(counts -> writeIfSeen(counts, out));
            // Each count is halved at its own time, so these are not the sums of their strata.
            Arrays.stream(byRestlessness).forEach(counts -> writeIfSeen(counts, out));
        }

        private static void writeIfSeen(@Nullable TailCounts counts, PackedOutput out) {
            boolean seen = counts != null && !counts.isEmpty();
            out.flag(seen);
            if (seen && counts != null) {
                counts.writeTo(out);
            }
        }

        void readFrom(PackedInput in) {
            all.add(TailCounts.readFrom(in), 1);
            reported = (float) in.float32();
            budgeted = (float) in.float32();
            for (int i = 0; i < Stratum.COUNT; i++) {
                if (in.flag()) {
                    each[i] = TailCounts.readFrom(in);
                }
            }
            Arrays.setAll(byRestlessness, unread -> in.flag() ? TailCounts.readFrom(in) : new TailCounts());
        }
    }
}
