/**
 * Answers how much of each customer's data lives in a partition.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.operations.sizes;

import org.jspecify.annotations.NullMarked;
