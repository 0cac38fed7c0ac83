/**
 * Migrates what the placement policies forbid where it is.
 *
 * <p>It also empties and relieves partitions. {@code PartitionRebalancer} runs the observers for both, and {@code RuleHandover} takes a partition out of the
 * default rule. Each observer only sets goals, and {@code CustomerMover} does the moving.
 *
 * <p>A further reason for moves takes three steps, for which capacity is the nearest example. First add a value to {@code core.migration.Trigger}, and map it
 * in {@code requestedAs} to the existing symbol whose permissions it needs. Give {@code RequestPurpose} the same name. Then write its function in
 * {@code core.relocation}, where {@code Targets} gives it the partitions that {@code PartitionChooser} and the policies accept.
 *
 * <p>Finally write its observer in this package, and let {@code PartitionRebalancer} or a task of the leader in {@code StartUp} run it. The observer
 * passes a {@code Goal} for each customer to a {@code MoveRound}.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.executor.residency;

import org.jspecify.annotations.NullMarked;
