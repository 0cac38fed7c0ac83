/**
 * Erases a customer from the stores and from etcd.
 *
 * <p>An erasure runs beside writes and moves that may be arbitrarily late, and none of them may bring the data back. It therefore gives the customer a new
 * epoch, and uses the fences that migrations obey already. It has four stages:
 *
 * <ol>
 *   <li>It closes the map, which then names the partition {@code closed-for-erasure} for the customer. Migrations and handovers compare the map when they
 *       begin and when they commit, so none can do either now. Moves under way are cancelled.
 *   <li>It closes the stores, at an epoch above that of every home and migration that the customer has had. No store creates a key any more, or obeys an
 *       earlier migration, assignment or handover.
 *   <li>It deletes the data in all stores, but keeps their fencing tokens. Each store logs a freeze of each key, which makes all caches drop it. A sidecar
 *       goes on trying a write from before the erasure for {@code sidecar.requestTimeout}. The command therefore waits that long
 *       before it clears the regions' caches and the topic {@code shard-map}, and sends its query to the jobs.
 *   <li>It opens the customer at one home with the next epoch, first in all stores and then in the map. All stores are empty, so that home is the only
 *       owner. Epochs have only grown, so every store redirects a client with an old map.
 * </ol>
 *
 * <p>A run may itself stall and continue much later. It deletes only while the store still has its closed record, it replaces a record only by a higher
 * epoch, and its changes of etcd compare the key {@code /erasure/CUSTOMER}, which a later run replaces. It therefore never erases what was written after
 * the customer was opened again.
 *
 * <p>An erasure is refused during the first step of an evacuation, which gives out epochs ahead of etcd's.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.workflows.erasure;

import org.jspecify.annotations.NullMarked;
