/**
 * Which processes run, what they understand and agree on, and which of them is elected for a task.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.controlplane.members;

import org.jspecify.annotations.NullMarked;
