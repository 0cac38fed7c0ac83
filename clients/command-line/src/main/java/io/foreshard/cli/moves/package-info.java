/**
 * The commands that request, list, stop and hold back moves.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.cli.moves;

import org.jspecify.annotations.NullMarked;
