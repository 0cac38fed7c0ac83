/**
 * Answers where a customer's items are, and why they move or stay.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.operations.explain;

import org.jspecify.annotations.NullMarked;
