/**
 * Turns the bytes in which earlier releases stored a tracked item into those of today, as {@link io.foreshard.core.savepoint} does for the core's models.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.analysis.savepoint;

import org.jspecify.annotations.NullMarked;
