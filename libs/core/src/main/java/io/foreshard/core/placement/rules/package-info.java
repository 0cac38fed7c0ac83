/**
 * The placement rules that compete for each item, and the election among them.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.placement.rules;

import org.jspecify.annotations.NullMarked;
