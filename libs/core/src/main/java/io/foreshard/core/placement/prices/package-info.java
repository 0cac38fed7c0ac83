/**
 * What accesses and moves cost, and the cheapest placement for known demand.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.placement.prices;

import org.jspecify.annotations.NullMarked;
