package io.foreshard.core.forecast.arima;

import java.util.Optional;
import org.apache.commons.math3.util.MathArrays;

/**
 * Nonlinear least squares by Levenberg and Marquardt with forward differences, for a handful of parameters: each step
 * costs one evaluation per parameter and one small Cholesky solve. Deterministic. Pure functions.
 *
 * <p>Stops when a step lowers the sum of squares by less than a given share, or after 60 steps.
 *
 * <p>With the {@code LevenbergMarquardtOptimizer} of Commons Math 3.6.1 in its place, searches for ARIMA orders took 1.8 to 2.5 times the CPU time on hourly and
 * weekly series, with the same differences and tolerances. That optimizer decomposes the whole Jacobian, with a row per value, in every step; this one needs only the
 * normal equations, with a row per parameter.
 */
final class LeastSquares {

    private static final int MAX_STEPS = 60;

    /** To be compared with other software's digits. */
    static final double EXACT = 1e-11;

    /** To compare models with each other. */
    static final double ROUGH = 1e-4;

    private static final double MAX_DAMPING = 1e9;
    private static final double DIFFERENCE = 1e-7;

    private LeastSquares() {}

    /** A vector of residuals; the sum of its squares is made small. */
    interface Residuals {
        /** How many residuals there are. */
        int count();

        /** Writes the residuals at a point. */
        void at(double[] parameters, double[] residuals);

        default double sumOfSquaresAt(double[] parameters) {
            double[] residuals = new double[count()];
            at(parameters, residuals);
            return Vectors.dot(residuals, residuals);
        }

        /** A first estimate if it fits better than parameters of zero, else those. */
        default double[] startFrom(double[] estimate) {
            double[] zero = new double[estimate.length];
            return sumOfSquaresAt(estimate) < sumOfSquaresAt(zero) ? estimate : zero;
        }
    }

    /** Where the search ended. Immutable by convention: the array is not written to. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Minimum(double[] parameters, double sumOfSquares) {}

    /** @param tolerance the share of the sum of squares that a step must gain for another one to follow */
    static Minimum minimize(Residuals function, double[] start, double tolerance) {
        double[] x = start.clone();
        double[] residuals = new double[function.count()];
        function.at(x, residuals);
        double best = sumOfSquares(residuals);
        if (x.length == 0 || !(best > 0)) {
            return new Minimum(x, best);
        }
        double[][] jacobian = new double[x.length][function.count()];
        double[] trial = new double[function.count()];
        double damping = 1e-3;
        for (int step = 0; step < MAX_STEPS; step++) {
            differentiate(function, x, residuals, jacobian);
            double[][] normal = Vectors.gram(jacobian);
            double[] gradient = Vectors.dots(jacobian, residuals);
            double before = best;
            while (damping < MAX_DAMPING) {
                Optional<double[]> moved = move(x, normal, gradient, damping);
                if (moved.isPresent()) {
                    function.at(moved.get(), trial);
                    double sum = sumOfSquares(trial);
                    if (sum < best) {
                        x = moved.get();
                        best = sum;
                        System.arraycopy(trial, 0, residuals, 0, trial.length);
                        damping = Math.max(1e-9, damping / 8);
                        break;
                    }
                }
                damping *= 6;
            }
            if (!(before - best > tolerance * before)) {
                break;
            }
        }
        return new Minimum(x, best);
    }

    private static void differentiate(Residuals function, double[] x, double[] residuals, double[][] jacobian) {
        for (int k = 0; k < x.length; k++) {
            double kept = x[k];
            double difference = DIFFERENCE * Math.max(1, Math.abs(kept));
            x[k] = kept + difference;
            function.at(x, jacobian[k]);
            x[k] = kept;
            for (int i = 0; i < residuals.length; i++) {
                jacobian[k][i] = (jacobian[k][i] - residuals[i]) / difference;
            }
        }
    }

    private static Optional<double[]> move(double[] x, double[][] normal, double[] gradient, double damping) {
        double[][] damped = Vectors.withRidge(normal, x.length, i -> damping * Math.max(normal[i][i], 1e-12));
        double[] step = gradient.clone();
        return Cholesky.solve(damped, step) ? Optional.of(MathArrays.ebeSubtract(x, step)) : Optional.empty();
    }

    private static double sumOfSquares(double[] residuals) {
        double sum = Vectors.dot(residuals, residuals);
        return Double.isNaN(sum) ? Double.POSITIVE_INFINITY : sum;
    }
}
