/**
 * Sums up what the moves have saved and cost.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.operations.ledger;

import org.jspecify.annotations.NullMarked;
