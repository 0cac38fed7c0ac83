/**
 * The commands that answer questions and change nothing.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.cli.inspect;

import org.jspecify.annotations.NullMarked;
