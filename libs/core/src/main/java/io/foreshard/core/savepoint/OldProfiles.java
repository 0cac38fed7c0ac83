package io.foreshard.core.savepoint;

import io.foreshard.core.mobility.PopulationProfile;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;

/**
 * Converts the bytes of the analyzer's {@link PopulationProfile}. The releases up to 0.5 stored its sums with single precision. Their calibrator of alarms
 * had neither the counts by restlessness nor the threshold of new regions. Pure functions.
 */
public final class OldProfiles {

    private static final int ROUNDED = 2;
    private static final int PRESENT = 3;
    private static final int CALIBRATOR_WITHOUT_DERIVED = 1;
    private static final int PRESENT_CALIBRATOR = 2;

    private static final int KINDS_OF_ANOMALY = 4;
    private static final int STRATA = 180;
    private static final int CLASSES_OF_RESTLESSNESS = 5;
    private static final int LEVELS = 24;
    private static final int LEVEL_BITS = 5;

    private OldProfiles() {}

    /** @throws IllegalArgumentException if old bytes are no such profile */
    public static byte[] toPresent(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] != ROUNDED) {
            return bytes;
        }
        PackedInput in = new PackedInput(bytes);
        PackedOutput out = new PackedOutput();
        in.version(8, ROUNDED, "population profile");
        out.bits(PRESENT, 8);
        for (int sum = 0; sum < 3; sum++) {
            out.float64(in.float32());
        }
        in.version(4, CALIBRATOR_WITHOUT_DERIVED, "alarm calibrator");
        out.bits(PRESENT_CALIBRATOR, 4);
        for (int kind = 0; kind < KINDS_OF_ANOMALY; kind++) {
            convertStrata(in, out);
        }
        for (int figure = 0; figure < 3; figure++) {
            out.float64(0); // the threshold of new regions is worked out when it is next needed
        }
        return out.toByteArray();
    }

    /** The counts of each class of restlessness begin as the sums of its strata. */
    private static void convertStrata(PackedInput in, PackedOutput out) {
        writeCounts(readCounts(in), out); // of all strata together
        out.float32(in.float32()); // the reported alarms
        out.float32(in.float32()); // the budgeted ones
        float[][] byRestlessness = new float[CLASSES_OF_RESTLESSNESS][1 + LEVELS];
        for (int stratum = 0; stratum < STRATA; stratum++) {
            boolean seen = in.flag();
            out.flag(seen);
            if (seen) {
                float[] counts = readCounts(in);
                writeCounts(counts, out);
                for (int i = 0; i < counts.length; i++) {
                    byRestlessness[stratum / 2 % CLASSES_OF_RESTLESSNESS][i] += counts[i];
                }
            }
        }
        for (float[] sums : byRestlessness) {
            out.flag(true);
            writeCounts(sums, out);
        }
    }

    /** Returns the windows that were tested, followed by the excursions that have reached each level. */
    private static float[] readCounts(PackedInput in) {
        float[] counts = new float[1 + LEVELS];
        counts[0] = (float) in.float32();
        long highest = in.bits(LEVEL_BITS);
        if (highest > LEVELS) {
            throw new IllegalArgumentException(
                    "stored state counts " + highest + " levels: expected at most " + LEVELS);
        }
        for (int level = 1; level <= highest; level++) {
            counts[level] = (float) in.float32();
        }
        return counts;
    }

    private static void writeCounts(float[] counts, PackedOutput out) {
        out.float32(counts[0]);
        out.bits(LEVELS, LEVEL_BITS);
        for (int level = 1; level <= LEVELS; level++) {
            out.float32(counts[level]);
        }
    }
}
