/**
 * The pure state machine that changes where a customer's items are created, for first homes and handovers alike.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.homes;

import org.jspecify.annotations.NullMarked;
