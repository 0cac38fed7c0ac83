/**
 * Pages with charts that open anywhere.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.whatif.report;

import org.jspecify.annotations.NullMarked;
