package io.foreshard.stack.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.foreshard.core.forecast.series.SeriesForecaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A forecaster that a program has stored with a release forecasts what it did then, to one percent. */
class ReleasedForecastersTest {

    private static final int HORIZON = 24;

    /** Each line has a family, the bytes of a forecaster, and its forecast. */
    @ParameterizedTest(name = "release {0}")
    @ValueSource(strings = {"0.1", "0.2", "0.3", "0.4", "0.5", "0.6"})
    void aStoredForecasterOfEachFamilyIsRead(String release) throws IOException {
        List<String> lines = Files.readAllLines(Path.of("src/test/resources/released", release, "forecasters.txt"));
        assertFalse(lines.isEmpty());
        for (String line : lines) {
            String[] cells = line.split(" ", -1);
            double[] means = SeriesForecaster.fromBytes(Base64.getDecoder().decode(cells[1]))
                    .means(HORIZON);
            for (int step = 0; step < HORIZON; step++) {
                double expected = Double.parseDouble(cells[step + 2]);
                assertEquals(expected, means[step], expected / 100, cells[0] + " at step " + step);
            }
        }
    }
}
