/**
 * Decides the moves that are not made for demand: those for a policy, for an evacuation, and for a partition that is over its capacity. Each reason is a pure
 * function that returns a {@link Relocation} for an item, and the executor's {@code CustomerMover} performs them. {@link CustomerSteps} has the rules for the
 * requested move of a whole customer, and {@link HomeChoice} says where a customer's future items go.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.relocation;

import org.jspecify.annotations.NullMarked;
