package io.foreshard.core.types;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.OptionalDouble;
import java.util.Random;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScoresTest {
    @Test
    void encodedScoresSortAsTheirNumbersAndDecodeToThem() {
        Random random = new Random(1);
        double[] sorted = DoubleStream.concat(
                        DoubleStream.of(
                                Double.NEGATIVE_INFINITY,
                                -Double.MIN_VALUE,
                                0,
                                Double.MIN_VALUE,
                                Double.POSITIVE_INFINITY),
                        random.longs(2_000)
                                .mapToDouble(Double::longBitsToDouble)
                                .filter(Double::isFinite))
                .sorted()
                .toArray();
        for (int i = 1; i < sorted.length; i++) {
            assertTrue(Scores.encode(sorted[i - 1]).compareTo(Scores.encode(sorted[i])) < 0);
            assertEquals(sorted[i], Scores.decode(Scores.encode(sorted[i])));
        }
    }

    /** The texts are those of C's {@code printf("%.17g")}, which Redis 7.0 uses. */
    @ParameterizedTest
    @CsvSource({
        "0.1, 0.10000000000000001",
        "3, 3",
        "-1.5, -1.5",
        "1e17, 1e+17",
        "1e-5, 1.0000000000000001e-05",
        "Infinity, inf",
        "-Infinity, -inf"
    })
    void scoresAreWrittenAsRedisWritesThem(double score, String text) {
        assertEquals(text, Scores.format(score));
        assertEquals(OptionalDouble.of(score), Scores.parse(text));
    }
}
