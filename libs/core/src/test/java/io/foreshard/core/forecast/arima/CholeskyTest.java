package io.foreshard.core.forecast.arima;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CholeskyTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5, 80})
    void findsWhatTheMatrixWasMultipliedBy(int size) {
        SplittableRandom random = new SplittableRandom(size);
        double[] solution = random.doubles(size, -1, 1).toArray();
        double[][] matrix = positiveDefinite(size, random);
        double[] product = new double[size];
        for (int i = 0; i < size; i++) {
            for (int j = 0; j < size; j++) {
                product[i] += matrix[i][j] * solution[j];
            }
        }
        assertTrue(Cholesky.solve(matrix, product));
        assertArrayEquals(solution, product, 1e-9);
    }

    @ParameterizedTest
    @ValueSource(doubles = {-1, 0, Double.NaN, Double.POSITIVE_INFINITY})
    void aMatrixThatIsNotFiniteAndPositiveDefiniteHasNoSolution(double pivot) {
        double[][] matrix = positiveDefinite(5, new SplittableRandom(1));
        matrix[3][3] = pivot;
        assertFalse(Cholesky.solve(matrix, new double[5]));
    }

    @Test
    void aLowerTriangleOfTinyNumbersIsEnough() {
        double[] vector = {8e-20, 8e-20};
        assertTrue(Cholesky.solve(new double[][] {{4e-20}, {2e-20, 3e-20}}, vector));
        assertArrayEquals(new double[] {1, 2}, vector, 1e-12);
    }

    /** {@code B Bᵀ + I}. */
    private static double[][] positiveDefinite(int size, SplittableRandom random) {
        double[][] factor = new double[size][];
        for (int i = 0; i < size; i++) {
            factor[i] = random.doubles(size, -1, 1).toArray();
        }
        double[][] matrix = new double[size][size];
        for (int i = 0; i < size; i++) {
            for (int j = 0; j < size; j++) {
                matrix[i][j] = i == j ? 1 : 0;
                for (int k = 0; k < size; k++) {
                    matrix[i][j] += factor[i][k] * factor[j][k];
                }
            }
        }
        return matrix;
    }
}
