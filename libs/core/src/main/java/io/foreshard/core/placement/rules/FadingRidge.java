package io.foreshard.core.placement.rules;

import io.foreshard.core.forecast.arima.Cholesky;
import io.foreshard.core.placement.StateBytes;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * Ridge regression that learns example by example and forgets slowly: minimizes {@code Σ f^age (y − w·x)² + λ·|w|²}, where
 * the first input is the constant 1 and hardly penalized. Solved again after each example at first, then whenever there are
 * two percent more of them. Memory: half a matrix of {@code inputs²} doubles. Not thread-safe.
 */
public final class FadingRidge {

    private static final double FADE = 0.9998;
    private static final double PENALTY = 100;
    private static final double CONSTANT_PENALTY = 0.01;
    private static final double NEWS = 0.02;
    private static final double RESCALE_ABOVE = 1e6;

    private final double[][] moments;
    private final double[] products;
    private final double[] weights;
    /** Of the next example: newer ones weigh more instead of older ones less; {@link #rescale} keeps the numbers small. */
    private double unit = 1;

    private double examples;
    private int unsolved;

    public FadingRidge(int inputs) {
        moments = new double[inputs][];
        for (int i = 0; i < inputs; i++) {
            moments[i] = new double[i + 1];
        }
        products = new double[inputs];
        weights = new double[inputs];
    }

    /** Examples learned from, faded. */
    double examples() {
        return examples;
    }

    /** 0 before the first example. */
    double predict(double[] inputs) {
        double sum = 0;
        for (int i = 0; i < weights.length; i++) {
            sum += weights[i] * inputs[i];
        }
        return sum;
    }

    void add(double[] inputs, double value) {
        unit /= FADE;
        examples = examples * FADE + 1;
        for (int i = 0; i < weights.length; i++) {
            double weighted = unit * inputs[i];
            if (weighted != 0) {
                double[] row = moments[i];
                for (int j = 0; j <= i; j++) {
                    row[j] += weighted * inputs[j];
                }
                products[i] += weighted * value;
            }
        }
        unsolved++;
        if (unsolved >= NEWS * examples) {
            solve();
        }
        if (unit > RESCALE_ABOVE) {
            rescale();
        }
    }

    private void solve() {
        unsolved = 0;
        double[][] matrix = new double[weights.length][];
        for (int i = 0; i < weights.length; i++) {
            matrix[i] = moments[i].clone();
            matrix[i][i] += unit * (i == 0 ? CONSTANT_PENALTY : PENALTY);
        }
        double[] solution = products.clone();
        if (Cholesky.solve(matrix, solution)) {
            System.arraycopy(solution, 0, weights, 0, weights.length);
        }
    }

    private void rescale() {
        for (int i = 0; i < weights.length; i++) {
            products[i] /= unit;
            for (int j = 0; j <= i; j++) {
                moments[i][j] /= unit;
            }
        }
        unit = 1;
    }

    /** Adds a share of what another one has learned. */
    void add(FadingRidge other, double share) {
        double factor = share * unit / other.unit;
        for (int i = 0; i < weights.length; i++) {
            products[i] += factor * other.products[i];
            for (int j = 0; j <= i; j++) {
                moments[i][j] += factor * other.moments[i][j];
            }
        }
        examples += share * other.examples;
        solve();
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeDouble(unit);
        out.writeDouble(examples);
        out.writeInt(unsolved);
        for (int i = 0; i < weights.length; i++) {
            out.writeDouble(weights[i]);
            out.writeDouble(products[i]);
            StateBytes.write(out, moments[i]);
        }
    }

    void readFrom(DataInput in) throws IOException {
        unit = in.readDouble();
        examples = in.readDouble();
        unsolved = in.readInt();
        for (int i = 0; i < weights.length; i++) {
            weights[i] = in.readDouble();
            products[i] = in.readDouble();
            StateBytes.read(in, moments[i]);
        }
    }
}
