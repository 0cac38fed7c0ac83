/**
 * Forecasts of files of series, with their accuracy and cost.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.benchmarks.forecast;

import org.jspecify.annotations.NullMarked;
