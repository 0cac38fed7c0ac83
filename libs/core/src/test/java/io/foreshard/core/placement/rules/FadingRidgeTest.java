package io.foreshard.core.placement.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FadingRidgeTest {

    private static FadingRidge taught(int examples, double slope, long seed) {
        FadingRidge ridge = new FadingRidge(2);
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < examples; i++) {
            double x = random.nextGaussian();
            ridge.add(new double[] {1, x}, 3 + slope * x);
        }
        return ridge;
    }

    @Test
    void oneExampleIsShrunkAsTheNormalEquationsSay() {
        FadingRidge ridge = new FadingRidge(2);
        ridge.add(new double[] {1, 2}, 5);
        // (1.01, 2; 2, 104) w = (5, 10), the penalty being as old as the example
        double determinant = 1.01 * 104 - 4;
        assertEquals((5 * 104 - 2 * 10) / determinant, ridge.predict(new double[] {1, 0}), 1e-9);
        assertEquals((1.01 * 10 - 2 * 5) / determinant, ridge.predict(new double[] {0, 1}), 1e-9);
    }

    @Test
    void whatChangesIsLearntAnewAlsoAfterTheNumbersWereScaledDown() {
        FadingRidge ridge = taught(80_000, 2, 1);
        assertEquals(7, ridge.predict(new double[] {1, 2}), 0.1);
        SplittableRandom random = new SplittableRandom(2);
        for (int i = 0; i < 40_000; i++) {
            double x = random.nextGaussian();
            ridge.add(new double[] {1, x}, 3 - 2 * x);
        }
        assertEquals(-1, ridge.predict(new double[] {1, 2}), 0.1);
    }

    @Test
    void whatIsWrittenAndReadGoesOnAlike() throws IOException {
        FadingRidge ridge = taught(1000, 2, 3);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        ridge.writeTo(new DataOutputStream(bytes));
        FadingRidge read = new FadingRidge(2);
        read.readFrom(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        for (int i = 0; i < 50; i++) {
            ridge.add(new double[] {1, i}, i);
            read.add(new double[] {1, i}, i);
        }
        assertEquals(ridge.predict(new double[] {1, 9}), read.predict(new double[] {1, 9}), 0);
    }
}
