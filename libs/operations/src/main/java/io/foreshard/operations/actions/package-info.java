/**
 * Takes operators' actions, and lists the controls and policies that they have set.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.operations.actions;

import org.jspecify.annotations.NullMarked;
