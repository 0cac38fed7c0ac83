/**
 * The commands that bring a deployment back after a restore, and that take data out and in.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.cli.recovery;

import org.jspecify.annotations.NullMarked;
