package io.foreshard.core.access;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreVerdict;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.Role;
import java.util.Optional;

/**
 * A store's word that it owns an item, by which a sidecar finds homes without the shard map. The protocols close one home before they open the next, so at
 * most one store makes this claim at a time, unless a store has gone back. Immutable.
 *
 * <p>A restored store still claims the customers who have left since its backup, and the audit would later fence the writes that it took for them. A claim
 * therefore counts only if the store has a stamp of its present incarnation, both when it is asked and when the answer is used. A sidecar that has not
 * reached etcd consents to {@code FORESHARD.SERVER} on the same evidence. A store without a stamp, or a Redis that hides its incarnation, counts only
 * after this sidecar has compared it with etcd. A store that restarts while etcd is unavailable does not count until its audit, but it can confirm a home
 * that the default rule names, unless another store claims the item.
 *
 * @param isInherited whether it follows from the customer's record or the default rule, because the item has no record of its own
 * @param hasData whether the item exists there or has existed
 */
public record HomeClaim(Home home, boolean isInherited, boolean hasData) {

    /** Only an owner has a claim. The move of a frozen item may be committed, and that of a prepared copy may still be aborted. */
    public static Optional<HomeClaim> of(PartitionId store, Holding holding) {
        if (holding.effective().role() != Role.OWNER) {
            return Optional.empty();
        }
        Home home = new Home(store, holding.effective().epoch());
        return Optional.of(new HomeClaim(home, holding.own().role() == Role.INHERIT, holding.hasCopy()));
    }

    /**
     * Returns whether a store's claims count without the shard map. A restored store still claims what it has given away since its backup, so its stamp
     * has to be of the present incarnation. A store that cannot show that needs a comparison with etcd.
     *
     * @param admitted the proof with which the process uses the store
     * @param examined the result of the process's latest comparison of the store with etcd
     */
    public static boolean isCredible(StoreProof admitted, Optional<StoreVerdict> examined) {
        boolean showsRestarts = admitted.stamp().isPresent() && PolicySnapshotHead.canBeKeptBy(admitted);
        return !admitted.hasChangedServer() && (showsRestarts || examined.equals(Optional.of(StoreVerdict.CURRENT)));
    }

    /**
     * Returns whether an answer counts. One that was read before an audit may arrive after it, and one that was requested before a restore may be read after it.
     *
     * @param whenAsked the store's server at the time of the question; empty if it was not {@linkplain #isCredible credible} then
     * @param whenUsed the same at present
     */
    public static boolean stillCounts(Optional<String> whenAsked, Optional<String> whenUsed) {
        return whenAsked.isPresent() && whenAsked.equals(whenUsed);
    }

    /** Returns the later one of this home and the one that the map has named. */
    public Home orLater(Home mapped) {
        return home.epoch() > mapped.epoch() ? home : mapped;
    }
}
