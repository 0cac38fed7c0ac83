package io.foreshard.core.forecast.arima;

import java.util.Optional;
import org.apache.commons.math3.linear.Array2DRowRealMatrix;
import org.apache.commons.math3.linear.ArrayRealVector;
import org.apache.commons.math3.linear.CholeskyDecomposition;
import org.apache.commons.math3.linear.NonPositiveDefiniteMatrixException;

/** Hands normal equations, of which regressions keep only the lower triangle, to the {@link CholeskyDecomposition} of Commons Math. Pure functions. */
public final class Cholesky {

    private Cholesky() {}

    /**
     * Solves {@code A x = b}, and overwrites {@code b} by {@code x}.
     *
     * @param matrix symmetric; only its lower triangle is read
     * @return false if the matrix is not positive definite
     */
    public static boolean solve(double[][] matrix, double[] vector) {
        if (matrix.length == 0) {
            return true; // Commons Math has no empty matrices
        }
        Optional<double[]> solution = decompose(matrix).map(factor -> solve(factor, vector));
        solution.ifPresent(found -> System.arraycopy(found, 0, vector, 0, found.length));
        return solution.isPresent();
    }

    /** Returns {@code x} with {@code A x = b} for a decomposed {@code A}. */
    public static double[] solve(CholeskyDecomposition factor, double[] vector) {
        return factor.getSolver().solve(new ArrayRealVector(vector, false)).toArray();
    }

    /**
     * Returns the decomposition of a matrix, or empty if that is not finite or not positive definite.
     *
     * @param matrix symmetric, with at least one row; only its lower triangle is read
     */
    public static Optional<CholeskyDecomposition> decompose(double[][] matrix) {
        double[][] whole = new double[matrix.length][matrix.length];
        for (int i = 0; i < matrix.length; i++) {
            for (int j = 0; j <= i; j++) {
                if (!Double.isFinite(matrix[i][j])) {
                    return Optional.empty();
                }
                whole[i][j] = matrix[i][j];
                whole[j][i] = matrix[i][j];
            }
        }
        try {
            // The default threshold for pivots is absolute, and would refuse the moments of a series of small values.
            return Optional.of(new CholeskyDecomposition(new Array2DRowRealMatrix(whole, false), 0, 0));
        } catch (NonPositiveDefiniteMatrixException e) {
            return Optional.empty();
        }
    }
}
