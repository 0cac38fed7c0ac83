/**
 * Decides whether a store is the right one and as recent as the shard map assumes, and what gives every customer one home again if it is not.
 *
 * <p>The migration protocol relies on every store remembering which items it has given away. A restored backup or a standby that lagged does not.
 * Processes notice that without adding a round trip to any write or move. Each store keeps a {@code StoreStamp} beside its data, so every backup and
 * standby has the stamp of its time. Sidecars and executors read the stamp and the server's incarnation, together the {@code StoreProof}, on every new
 * connection before anything else uses it. If the stamp is not of that incarnation, or is older than the process has seen, all calls to the store wait,
 * and so do a sidecar's look-ups. The process then compares the proof with etcd, as it also does regularly.
 *
 * <ul>
 *   <li>With another incarnation, the server has restarted or failed over. The store is audited.
 *   <li>With an epoch below the confirmed one, the store has gone back. It is audited, and the rollback is recorded.
 *   <li>With an epoch above the issued one, etcd has gone back. The store is served, and no stamp is renewed until a repair.
 *   <li>A store of another partition or deployment is refused, and so is a dump or an older copy at another address.
 * </ul>
 *
 * <p>Every process begins its own audit, because it cannot know that another one will complete. The first to complete writes a stamp of the new
 * incarnation. The others stop as soon as the proof has changed, write no stamp, and judge the new proof in the same way.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.recovery;

import org.jspecify.annotations.NullMarked;
