package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.placement.habits.DwellTable;
import io.foreshard.core.placement.habits.FirstVisits;
import io.foreshard.core.placement.ledger.BenefitCalibration;
import io.foreshard.core.placement.ledger.Stay;
import io.foreshard.core.placement.prices.ItemPrice;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.core.placement.rules.RuleStatistics;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What all items of one planner instance have shown. The right rule depends on what a move costs, so items learn from those with a similar {@link ItemPrice}.
 * Each price class in use takes about 32 kB. Not thread-safe.
 */
public final class Population {

    /** What older runs keep of their weight with every new run of any item. */
    static final double RUN_FADE = 0.9999;

    private static final int VERSION = 10;

    final DwellTable dwell = new DwellTable();
    final FirstVisits firstVisits = new FirstVisits();
    final HintOutcomes hints = new HintOutcomes();

    /** The visits that began with one of the {@link SingleReads}. */
    final FirstVisits singleReads = new FirstVisits();

    private final SortedMap<Integer, RuleStatistics> byPriceClass = new TreeMap<>();
    private final BenefitCalibration trust = new BenefitCalibration();

    RuleStatistics statisticsOf(int priceClass) {
        return byPriceClass.computeIfAbsent(priceClass, unseen -> new RuleStatistics());
    }

    /** Takes from the ledger what a stay has brought, beside what its move was expected to bring. */
    public void learn(Stay stay, RegionPrices prices) {
        trust.book(stay, prices);
    }

    /** Returns the factor by which the predicted savings of a move to this region are corrected. */
    double trust(Region target) {
        return trust.factor(target);
    }

    /** Returns what one of so many instances gets when these populations are pooled and divided equally. The shares together weigh as much as the parts did. */
    public static Population shareOf(List<Population> parts, int instances) {
        double share = 1.0 / instances;
        Population shared = new Population();
        for (Population part : parts) {
            part.byPriceClass.forEach(
                    (priceClass, statistics) -> shared.statisticsOf(priceClass).add(statistics, share));
            shared.dwell.addAll(part.dwell, share);
            shared.trust.add(part.trust, share);
            shared.hints.add(part.hints, share);
        }
        shared.firstVisits.takeMeanOf(
                parts.stream().map(part -> part.firstVisits).toList());
        shared.singleReads.takeMeanOf(
                parts.stream().map(part -> part.singleReads).toList());
        return shared;
    }

    public byte[] toBytes() {
        return StateBytes.pack(VERSION, this::writeTo);
    }

    private void writeTo(DataOutput out) throws IOException {
        out.writeByte(byPriceClass.size());
        for (Map.Entry<Integer, RuleStatistics> each : byPriceClass.entrySet()) {
            out.writeByte(each.getKey());
            each.getValue().writeTo(out);
        }
        dwell.writeTo(out);
        trust.writeTo(out);
        firstVisits.writeTo(out);
        hints.writeTo(out);
        singleReads.writeTo(out);
    }

    /** @throws IllegalArgumentException if the bytes are cut off or of another version */
    public static Population fromBytes(byte[] bytes) {
        return StateBytes.unpack(bytes, "population state", VERSION, Population::readFrom);
    }

    private static Population readFrom(DataInput in) throws IOException {
        Population population = new Population();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            population.statisticsOf(in.readByte()).readFrom(in);
        }
        population.dwell.readFrom(in);
        population.trust.readFrom(in);
        population.firstVisits.readFrom(in);
        population.hints.readFrom(in);
        population.singleReads.readFrom(in);
        return population;
    }
}
