/**
 * The commands that set a deployment up, check it, and maintain its shard map.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.cli.setup;

import org.jspecify.annotations.NullMarked;
