package io.foreshard.core.savepoint;

import io.foreshard.core.placement.Population;
import io.foreshard.core.placement.habits.FirstVisits;
import io.foreshard.core.placement.prices.ItemPrice;
import java.io.IOException;

/** Converts the bytes of the planner's {@link Population}. Pure functions. */
public final class OldPopulations {

    /** The version of release 0.1, which trusted the predictions for all regions alike. Release 0.2 wrote version 6. */
    private static final int WITH_ONE_TRUST = 5;

    /** The version of release 0.3, which knew nothing of first visits. */
    private static final int WITH_FOURTEEN_RULES = 7;

    /** The version of release 0.4, which knew nothing of single reads. */
    private static final int WITH_HINTS = 9;

    private static final int PRESENT = 10;

    private static final int FEATURES = 86;

    // The parts of a fixed size, in bytes.
    static final int DWELL_TABLE = 96;
    private static final int HINT_OUTCOMES = 144;

    /** Three figures are followed by each feature's weight, product and row of a triangle of moments. */
    private static final int REGRESSION = 20 + Double.BYTES * (2 * FEATURES + FEATURES * (FEATURES + 1) / 2);

    private OldPopulations() {}

    public static byte[] toPresent(byte[] bytes) {
        return Transcoder.convert(bytes, "population state", WITH_ONE_TRUST, PRESENT, OldPopulations::convert);
    }

    private static void convert(Transcoder population, int version) throws IOException {
        if (version < WITH_FOURTEEN_RULES) {
            convertOnlyPriceClass(population);
        } else if (version == WITH_FOURTEEN_RULES) {
            convertPriceClasses(population);
        }
        population.copyRest();
        if (version == WITH_ONE_TRUST) {
            population.out.writeShort(0); // the regions with a trust of their own
        }
        if (version <= WITH_FOURTEEN_RULES) {
            new FirstVisits().writeTo(population.out);
        }
        if (version < WITH_HINTS) {
            population.writeZeros(HINT_OUTCOMES);
        }
        new FirstVisits().writeTo(population.out); // those that began with a single read
    }

    /** In the releases 0.1 and 0.2, all items had the configured prices. */
    private static void convertOnlyPriceClass(Transcoder population) throws IOException {
        population.out.writeByte(1);
        population.out.writeByte(ItemPrice.CONFIGURED_CLASS);
        EighteenRules.convertStatistics(population);
        byte[] dwell = population.take(DWELL_TABLE);
        population.copy(REGRESSION);
        population.skip(REGRESSION); // the retired one for moves between accesses
        population.out.write(dwell);
    }

    private static void convertPriceClasses(Transcoder population) throws IOException {
        int classes = population.in.readUnsignedByte();
        population.out.writeByte(classes);
        for (int left = classes; left > 0; left--) {
            population.copy(1 + 3 * Double.BYTES); // the class, its changes of region, and the times of its moves
            FourteenRules.copyKept(population, Double.BYTES);
            population.copy(REGRESSION);
        }
    }
}
