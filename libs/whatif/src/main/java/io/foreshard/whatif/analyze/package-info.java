/**
 * {@code foreshard analyze}: the analyzer's scores, forecasts and anomalies for a file. {@link io.foreshard.whatif.LogAnalyzer} takes the place of Flink, and
 * the other classes check, write and draw what it finds.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.whatif.analyze;

import org.jspecify.annotations.NullMarked;
