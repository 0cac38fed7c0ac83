/**
 * What the planner learns about an item: its runs, its scores, and how its migrations have ended.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.placement.observations;

import org.jspecify.annotations.NullMarked;
