/**
 * Gives customers their first or a further home, in the stores and in the shard map together.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.workflows.homes;

import org.jspecify.annotations.NullMarked;
