/**
 * The migration protocol as a pure state machine: records, states, events, effects.
 *
 * <p>{@code MigrationTable} says which step comes next, and {@code DeletionGuard} whether a copy may be deleted. {@code Conflict} says what becomes of a
 * request for an item that is moving, and {@code Trigger} what a move may override.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.migration;

import org.jspecify.annotations.NullMarked;
