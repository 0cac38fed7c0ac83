/**
 * Moves whole customers: their items, and the home of the items that they create later.
 *
 * <p>A {@code Goal} says where the data of a customer has to go, a {@code CustomerMove} takes it there, and the {@code MoveTracker} says what has become of
 * each request. A {@code RequestedMove} repeats that for one recorded request. A {@code MoveRound} does it once for each of many customers.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.executor.customers;

import org.jspecify.annotations.NullMarked;
