package io.foreshard.core.forecast.arima;

import java.util.Arrays;
import java.util.Optional;
import org.apache.commons.math3.stat.StatUtils;
import org.apache.commons.math3.util.MathArrays;

/**
 * Standardized innovations of a seasonal ARIMA model as a function of {@link ArmaParameters}, then the coefficients of the
 * {@link Regressors} as deviations from their least squares, in units of the scale. Not thread-safe.
 *
 * <p>With innovations {@code v_t} of variance {@code σ² F_t} the likelihood concentrated in σ² is largest where
 * {@code Σ v²/F · (Π F)^(1/n)} is smallest: a sum of squares (Ansley 1979). Innovations whose variance is still that of the
 * unknown first levels are left out, as in R.
 */
final class ExactInnovations implements LeastSquares.Residuals {

    /** Innovations of this variance and above carry no information about the model. */
    static final double MAX_VARIANCE = 1e4;

    private final ArimaOrder order;
    private final ArmaParameters arma;

    /** Whether differences would be missing: then the filter runs over the series itself, with the levels in its state. */
    private final boolean joint;

    /** The differenced series, or the series itself if {@link #joint}. */
    private final double[] values;

    private final Regressors regressors;

    /** The regressors, differenced if the values are. */
    private final double[][] columns;

    /** Their coefficients by least squares. */
    private final double[] initial;

    /** The series less its regression by least squares. */
    private final double[] detrended;

    private final int known;
    private final int used;

    /** What innovations are divided by: the deviation of the differences; of the levels where no difference is known. */
    private final double scale;

    private final double[] left;
    private double logVariances;
    private int counted;

    /** @param series NaN where a value is missing */
    ExactInnovations(double[] series, ArimaOrder order, Regressors regressors) {
        double[] differenced = Differences.of(series, order.d(), order.seasonalD(), order.period());
        this.order = order;
        this.arma = new ArmaParameters(order);
        this.joint = order.lost() > 0 && Differences.anyMissing(series);
        this.values = joint ? series : differenced;
        this.regressors = regressors;
        this.columns = joint ? regressors.levels() : regressors.differenced();
        this.known = Differences.known(values).length;
        this.used = joint ? known - order.lost() : known;
        this.initial = regressors.leastSquares(differenced);
        this.detrended = Regressors.without(series, regressors.levels(), initial);
        double deviation = Differences.deviation(
                Differences.known(Regressors.without(differenced, regressors.differenced(), initial)));
        this.scale = deviation > 0 || !joint ? deviation : Differences.deviation(Differences.known(series));
        this.left = new double[values.length];
    }

    int parameterCount() {
        return firstRegressor() + regressors.count();
    }

    /** The index of the first regressor's parameter. If the order has a mean, that is the mean's. */
    private int firstRegressor() {
        return order.parameters() - (order.mean() ? 1 : 0);
    }

    /** Whether the series is long enough for the order and has variation to explain. */
    boolean canBeFitted() {
        return used >= parameterCount() + 2 && scale > 0;
    }

    /** The mean of the differences by least squares; 0 if the order has no mean. */
    double average() {
        return order.mean() ? regressors.given(initial)[0] : 0;
    }

    double[] detrended() {
        return detrended;
    }

    /** @param mean beyond the {@link #average()} */
    double[] parameters(double[] coefficients, double mean) {
        double[] parameters = Arrays.copyOf(arma.parameters(coefficients), parameterCount());
        if (order.mean()) {
            parameters[firstRegressor()] = mean / scale;
        }
        return parameters;
    }

    /** The most likely model that is found from a start; empty if it has no finite variance above 0. */
    Optional<ArimaRegression> maximize(double[] start, double tolerance) {
        double[] found = LeastSquares.minimize(this, start, tolerance).parameters();
        double[] residuals = new double[known];
        standardized(found, residuals);
        double variance = StatUtils.sumSq(residuals) * scale * scale / used;
        if (!(variance > 0) || Double.isInfinite(variance)) {
            return Optional.empty();
        }
        double logLikelihood = -0.5 * (used * (Math.log(2 * Math.PI * variance) + 1) + logVariances);
        double[] regression = regressors.given(regression(found));
        double mean = order.mean() ? regression[0] : 0;
        return Optional.of(new ArimaRegression(
                new ArimaModel(order, arma.coefficients(found), mean, variance, logLikelihood, used),
                Arrays.copyOfRange(regression, order.mean() ? 1 : 0, regression.length)));
    }

    @Override
    public int count() {
        return known;
    }

    @Override
    public void at(double[] parameters, double[] residuals) {
        standardized(parameters, residuals);
        MathArrays.scaleInPlace(Math.exp(0.5 * logVariances / Math.max(1, counted)), residuals);
    }

    /** Writes {@code v_t / √F_t}, 0 for those left out. */
    private void standardized(double[] parameters, double[] residuals) {
        double[] coefficients = regression(parameters);
        System.arraycopy(values, 0, left, 0, left.length);
        for (int k = 0; k < columns.length; k++) {
            Vectors.addScaled(left, -coefficients[k], columns[k]);
        }
        for (int t = 0; t < left.length; t++) {
            left[t] /= scale;
        }
        ArimaModel model = arma.stationary(parameters);
        if (known == left.length) {
            logVariances = ChandrasekharRecursions.standardize(model, left, residuals);
            counted = known;
        } else {
            StateSpace space = model.stateSpace();
            filter(joint ? space.diffuse(Differences.levelWeights(order)) : space, residuals);
        }
    }

    private void filter(StateSpace space, double[] residuals) {
        logVariances = 0;
        counted = 0;
        int at = 0;
        for (double value : left) {
            if (!Double.isNaN(value)) {
                double variance = space.variance();
                boolean counts = !joint || variance < MAX_VARIANCE;
                residuals[at++] = counts ? (value - space.mean()) / Math.sqrt(variance) : 0;
                logVariances += counts ? Math.log(variance) : 0;
                counted += counts ? 1 : 0;
            }
            space.update(value);
        }
    }

    /** The coefficients of the columns. */
    private double[] regression(double[] parameters) {
        double[] coefficients = new double[initial.length];
        Arrays.setAll(coefficients, k -> initial[k] + scale * parameters[firstRegressor() + k]);
        return coefficients;
    }
}
