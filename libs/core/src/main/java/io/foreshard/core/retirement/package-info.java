/**
 * The pure state machine that removes the last traces of keys that have moved and ended, and of customers who have nothing left. {@code
 * docs/design/forgetting.md} shows why it is safe.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.retirement;

import org.jspecify.annotations.NullMarked;
