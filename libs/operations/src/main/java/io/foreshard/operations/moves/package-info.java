/**
 * Lists the moves that are under way and those of the past.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.operations.moves;

import org.jspecify.annotations.NullMarked;
