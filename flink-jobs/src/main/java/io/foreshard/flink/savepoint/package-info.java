/**
 * Lets the jobs continue from the state of earlier releases. It converts old bytes into those of today, as {@link io.foreshard.core.savepoint} does for the core's
 * models, and takes over the states that the operators no longer write. Flink converts an entry only when it is written again, so a savepoint of any release can
 * still hold bytes of release 0.1.
 *
 * <p>Some old state is a special case of today's, and needs no conversion. A change of these formats has to keep that so:
 *
 * <ul>
 *   <li>Flags that were added to a byte are off in old state: in {@code CustomerAgenda}, {@code RunProgress} and {@code VirtualPlacements}.
 *   <li>Up to 0.4, the analyzer listed all due times of a customer in its agenda, however many there were.
 *   <li>Up to 0.4, the planner kept all {@code RecentIds} in the open page.
 *   <li>Up to 0.4, the planner had one timer for a customer's earliest item. It serves as the first sweep of {@code CustomerItems}.
 *   <li>An {@code ItemPlacement} ends with its {@code MoveDamping} only if that holds something. Up to 0.6, none did.
 *   <li>{@code OpenRequests} with a single id are stored as that id.
 * </ul>
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.flink.savepoint;

import org.jspecify.annotations.NullMarked;
