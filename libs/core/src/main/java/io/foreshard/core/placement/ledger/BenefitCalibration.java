package io.foreshard.core.placement.ledger;

import io.foreshard.core.Region;
import io.foreshard.core.placement.prices.RegionPrices;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * How far predicted benefits can be trusted, by the ledger: what moves to a region have saved over what they were expected to save, the price of a
 * move left out of both. What is predicted from then on is multiplied by it, and so it decides which moves are certain enough to be made ahead
 * of demand, and how they rank where not all are admitted. A region of which little is known is trusted like all together. Predictions that come
 * back with a stay are divided by the factor again, as it stands then: it moves slowly, and were they not, it would settle at the square root of
 * the true ratio. Sums in mean round trips. Not thread-safe.
 */
public final class BenefitCalibration {

    private static final double FADE = 0.998;
    /** Round trips that were predicted, and saved in the ratio of all regions, before anything was seen. */
    private static final double PRIOR = 200;

    /**
     * No move weighs more than a prediction of this many times its price. A customer who was misplaced for weeks is predicted to save as much again, and a few
     * such moves would otherwise discredit all forecasts.
     */
    private static final double MAX_WEIGHT_MOVES = 10;

    private static final double MIN = 0.2;
    private static final double MAX = 2;

    private final Sums all = new Sums();
    private final Map<Region, Sums> regions = new TreeMap<>();

    private static final class Sums {
        private double predicted;
        private double saved;

        private double factor(double prior) {
            return Math.max(MIN, Math.min(MAX, (saved + PRIOR * prior) / (predicted + PRIOR)));
        }

        private void add(double morePredicted, double moreSaved, double kept) {
            predicted = predicted * kept + morePredicted;
            saved = saved * kept + moreSaved;
        }

        private void writeTo(DataOutput out) throws IOException {
            out.writeDouble(predicted);
            out.writeDouble(saved);
        }

        private void readFrom(DataInput in) throws IOException {
            add(in.readDouble(), in.readDouble(), 0);
        }
    }

    /** What to multiply predicted savings of a move to this region by, 0.2 to 2; 1 before anything was seen. */
    public double factor(Region target) {
        Sums known = regions.get(target);
        double common = all.factor(1);
        return known == null ? common : known.factor(common);
    }

    /** Books a stay, or a part of one, that an item was moved to. */
    public void book(Stay stay, RegionPrices prices) {
        if (stay.previousOrNull() == null || (stay.moved() && stay.predictedMillis() == 0)) {
            return;
        }
        double unit = prices.unitMillis();
        double saved = stay.savedMillis() / unit;
        double expected = 0;
        if (stay.moved()) {
            expected = Math.max(0, stay.predictedMillis() / unit + prices.move()) / factor(stay.home());
            saved += prices.move();
            double weight = Math.min(1, MAX_WEIGHT_MOVES * prices.move() / expected);
            expected *= weight;
            saved *= weight;
        }
        double kept = stay.moved() ? FADE : 1;
        all.add(expected, saved, kept);
        regions.computeIfAbsent(stay.home(), home -> new Sums()).add(expected, saved, kept);
    }

    /** Adds a share of what another one has seen. */
    public void add(BenefitCalibration other, double share) {
        all.add(share * other.all.predicted, share * other.all.saved, 1);
        other.regions.forEach((region, sums) ->
                regions.computeIfAbsent(region, home -> new Sums()).add(share * sums.predicted, share * sums.saved, 1));
    }

    public void writeTo(DataOutput out) throws IOException {
        all.writeTo(out);
        out.writeShort(regions.size());
        for (Map.Entry<Region, Sums> region : regions.entrySet()) {
            out.writeUTF(region.getKey().name());
            region.getValue().writeTo(out);
        }
    }

    public void readFrom(DataInput in) throws IOException {
        all.readFrom(in);
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            Sums sums = new Sums();
            regions.put(new Region(in.readUTF()), sums);
            sums.readFrom(in);
        }
    }
}
