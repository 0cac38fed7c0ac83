/**
 * Decides whether a store is the right one and as recent as the shard map assumes, and what gives every customer one home again if it is not.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.recovery;

import org.jspecify.annotations.NullMarked;
