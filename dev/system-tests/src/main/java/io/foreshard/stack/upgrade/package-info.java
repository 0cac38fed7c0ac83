/**
 * Release 0.6 and this build side by side.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.stack.upgrade;

import org.jspecify.annotations.NullMarked;
