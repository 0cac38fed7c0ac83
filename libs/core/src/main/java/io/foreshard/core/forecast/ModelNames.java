package io.foreshard.core.forecast;

/** Shortens the names of models for tables. Files and JSON keep the full names. */
public final class ModelNames {

    /** This separates the components in the full name of a combined model. */
    public static final String SEPARATOR = " + ";

    private ModelNames() {}

    /** Returns {@code ensemble} for a combination such as {@code lags + smoothing}, and any other name as it is. */
    public static String shortName(String model) {
        return model.contains(SEPARATOR) ? "ensemble" : model;
    }
}
