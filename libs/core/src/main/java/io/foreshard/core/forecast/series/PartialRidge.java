package io.foreshard.core.forecast.series;

import io.foreshard.core.forecast.arima.Cholesky;
import io.foreshard.core.forecast.arima.Vectors;
import java.util.Arrays;
import java.util.Optional;
import org.apache.commons.math3.linear.CholeskyDecomposition;

/**
 * Ridge regression on two blocks of columns, P hardly and H strongly penalized. The penalty λ on H is relative to what P leaves of
 * those columns, {@code S = G_HH − G_HP G_PP^-1 G_PH}.
 *
 * @param coefficients of P and then of H; of P alone if H adds nothing to it, and zeros if P has no solution
 * @param freedom effective number of parameters: columns of P and the trace of {@code S (S + λ I)^-1}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PartialRidge(double[] coefficients, double freedom) {

    /**
     * @param gram lower triangle of the columns' products, P first
     * @param cross products with the regressand
     * @param p columns of P
     * @param ridge added to the diagonal of P but its first entry
     * @param strength λ, as a share of the mean diagonal of S; infinite leaves H out
     */
    static PartialRidge solve(double[][] gram, double[] cross, int p, double ridge, double strength) {
        int k = cross.length;
        Optional<CholeskyDecomposition> ofP = Cholesky.decompose(Vectors.withRidge(gram, p, i -> i == 0 ? 0 : ridge));
        if (ofP.isEmpty()) {
            return new PartialRidge(new double[p], p);
        }
        double trace = 0;
        for (int i = p; i < k; i++) {
            trace += gram[i][i] - Vectors.dot(Cholesky.solve(ofP.get(), Arrays.copyOf(gram[i], p)), gram[i]);
        }
        double penalty = strength * trace / (k - p);
        Optional<CholeskyDecomposition> ofAll = Double.isInfinite(strength) || !(trace > 0)
                ? Optional.empty()
                : Cholesky.decompose(Vectors.withRidge(gram, k, i -> i == 0 ? 0 : i < p ? ridge : penalty));
        if (ofAll.isEmpty()) {
            return new PartialRidge(Cholesky.solve(ofP.get(), Arrays.copyOf(cross, p)), p);
        }
        // The block of H in the inverse of the whole is (S + λ I)^-1.
        double freedom = k;
        for (int i = p; i < k; i++) {
            double[] unit = new double[k];
            unit[i] = 1;
            freedom -= penalty * Cholesky.solve(ofAll.get(), unit)[i];
        }
        return new PartialRidge(Cholesky.solve(ofAll.get(), cross), freedom);
    }
}
