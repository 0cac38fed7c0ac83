/**
 * What each stay of an item in a region has saved and cost.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.placement.ledger;

import org.jspecify.annotations.NullMarked;
