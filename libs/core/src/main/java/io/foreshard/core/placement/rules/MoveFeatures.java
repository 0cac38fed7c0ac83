package io.foreshard.core.placement.rules;

import java.util.SplittableRandom;

/**
 * What the price of a move is learned from: its {@link MoveInputs} and random rectifiers of them (random features: Rahimi and Recht 2008), which see
 * how inputs act together. Pure functions.
 */
public final class MoveFeatures {

    private static final int RECTIFIERS = 60;
    private static final double SPREAD = 0.4;
    private static final double OFFSET_SPREAD = 1.2;
    private static final double RECTIFIED_SCALE = 4 / Math.sqrt(RECTIFIERS);
    /** By input, so that all rectifiers are added up side by side. */
    private static final double[][] DIRECTIONS = directions();

    public static final int COUNT = MoveInputs.COUNT + RECTIFIERS;

    private MoveFeatures() {}

    private static double[][] directions() {
        SplittableRandom random = new SplittableRandom(2);
        double[][] directions = new double[MoveInputs.COUNT][RECTIFIERS];
        for (int rectifier = 0; rectifier < RECTIFIERS; rectifier++) {
            for (int i = 0; i < directions.length; i++) {
                directions[i][rectifier] = random.nextGaussian() * (i == 0 ? OFFSET_SPREAD : SPREAD);
            }
        }
        return directions;
    }

    static double[] of(float[] inputs) {
        double[] sums = new double[RECTIFIERS];
        for (int i = 0; i < inputs.length; i++) {
            double input = inputs[i];
            double[] directions = DIRECTIONS[i];
            for (int rectifier = 0; rectifier < RECTIFIERS; rectifier++) {
                sums[rectifier] += directions[rectifier] * input;
            }
        }
        double[] all = new double[COUNT];
        for (int i = 0; i < inputs.length; i++) {
            all[i] = inputs[i];
        }
        for (int i = 0; i < RECTIFIERS; i++) {
            all[MoveInputs.COUNT + i] = Math.max(0, sums[i]) * RECTIFIED_SCALE;
        }
        return all;
    }
}
