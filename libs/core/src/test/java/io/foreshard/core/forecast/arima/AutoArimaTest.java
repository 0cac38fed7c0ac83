package io.foreshard.core.forecast.arima;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AutoArimaTest {

    private static final double[] WEEK = {10, 11, 13, 18, 16, 9, 8};

    /** The noise has a variance of 9, and the level one of 1.6. With these seeds, the exact fit runs to the edge of stationarity. */
    @ParameterizedTest
    @ValueSource(ints = {21, 24, 29})
    void aNoisyWeekGetsAModelThatLeavesLittleMoreThanTheNoise(int seed) {
        Random random = new Random(seed);
        double[] series = new double[420];
        double level = 0;
        for (int day = 0; day < series.length; day++) {
            level = 0.95 * level + 0.4 * random.nextGaussian();
            series[day] = WEEK[day % 7] + level + 3 * random.nextGaussian();
        }

        ArimaModel model =
                new AutoArima(7, 5, 1, 60, ArimaLikelihood.EXACT).fit(series).orElseThrow();

        assertTrue(model.innovationVariance() < 13, model::toString);
        assertEquals(1, model.order().seasonalD(), model::toString);
    }
}
