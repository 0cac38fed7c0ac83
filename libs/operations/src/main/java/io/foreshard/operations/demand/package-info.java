/**
 * Lists what the analyzer has published about demand: recent anomalies, the alarms of regions and the highest scores.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.operations.demand;

import org.jspecify.annotations.NullMarked;
