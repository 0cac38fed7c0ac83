/**
 * How the keys that Redis clients send become items.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.keys;

import org.jspecify.annotations.NullMarked;
