/**
 * Migrates what the placement policies forbid where it is.
 *
 * <p>It also empties and relieves partitions. {@code PartitionRebalancer} runs the observers for both, and {@code RuleHandover} takes a partition out of the
 * default rule. {@code RelocationRunner} hands a customer over before it moves the items, since the partition must get no new ones. {@code CustomerMove},
 * which serves the planner and operators, moves the items first, so that a move that fails leaves the customer's home as it was.
 *
 * <p>A further reason for moves takes three steps, for which capacity is the nearest example. First add a value to {@code core.migration.Trigger}, and map it
 * in {@code requestedAs} to the existing symbol whose permissions it needs. Give {@code RequestPurpose} the same name. Then write its function in
 * {@code core.relocation}, where {@code Targets} gives it the partitions that {@code PartitionChooser} and the policies accept.
 *
 * <p>Finally write its observer in this package, and let {@code PartitionRebalancer} or an elected task of its own in {@code StartUp} run it. The observer
 * passes its results to a {@code RelocationRunner}.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.executor.residency;

import org.jspecify.annotations.NullMarked;
