/**
 * When items come to a region, and how long they stay.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.placement.habits;

import org.jspecify.annotations.NullMarked;
