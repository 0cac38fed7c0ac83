/**
 * The planner's decision: where each item should live, given its runs, scores and forecasts, what operators allow, and
 * what the migrations in flight cost. Pure: time is an argument, and the same input gives the same decisions.
 *
 * <p>{@link PlacementDecider} decides for one item at a time on an {@link ItemPlacement} (its bounded state) and a
 * {@link Population} (what all items have shown). {@code PartitionChooser} turns the region into a partition, and
 * {@link CustomerDecider} decides whether the item's customer moves as a whole instead.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.placement;

import org.jspecify.annotations.NullMarked;
