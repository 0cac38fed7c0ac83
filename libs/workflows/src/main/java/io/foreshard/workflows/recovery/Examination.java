package io.foreshard.workflows.recovery;

import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.recovery.StoreVerdict;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import java.time.Instant;
import java.util.Optional;

/**
 * A store's proof, compared with what etcd knows of it. Immutable.
 *
 * @param known as it was before the proof
 */
public record Examination(PartitionConfiguration partition, StoreProof proof, KnownStores known) {

    /** Asks etcd and the store. */
    public static Examination of(EtcdClient etcd, PartitionConfiguration partition, AsyncPartitionStore store) {
        StoreRegister register = new StoreRegister(etcd);
        KnownStores known = register.read().known();
        StoreProof proof = store.stamps().prove();
        if (proof.epoch() > known.issued()) { // the store may have got its stamp in between
            KnownStores later = register.read().known();
            known = known.issuing(later.deployment(), later.issued());
        }
        return new Examination(partition, proof, known);
    }

    public StoreVerdict verdict() {
        return StoreVerdict.of(partition.id(), address(), proof, known);
    }

    /** The default address is the same for the processes of all regions. */
    private String address() {
        return partition.connection().host() + ":" + partition.connection().port() + "/" + partition.database();
    }

    /** Returns what etcd has to know of this store once it has a stamp of this epoch. */
    KnownStores.Entry entryAt(long epoch) {
        return new KnownStores.Entry(address(), proof.database(), epoch);
    }

    /** Gives the store the stamp that etcd has issued last, and returns whether the store is still the one that was examined and has taken it. */
    boolean stamp(AsyncPartitionStore store, KnownStores issuer, Instant now) {
        return store.stamps().write(proof, new StoreStamp(issuer.deployment(), issuer.issued(), now, proof.server()));
    }

    /** Describes that the store has come back with this proof. */
    public StoreRollbacks.Rollback rollback(Instant now, boolean hasLostMoves) {
        return new StoreRollbacks.Rollback(now, proof.stamp().map(StoreStamp::time), hasLostMoves);
    }

    /** Returns why no process uses the store, and the way out. The text continues a sentence that begins with the partition, and names no address. */
    public Optional<String> refusal() {
        String accept =
                "if it is to replace the partition, run foreshard reconcile --repair --accept " + partition.id();
        return Optional.ofNullable(
                switch (verdict()) {
                    case OTHER_PARTITION ->
                        "shares its database with partition "
                                + proof.partition().orElseThrow()
                                + ", or their addresses are swapped; correct the configuration";
                    case OTHER_DEPLOYMENT ->
                        "has a store of another deployment at its address; correct the address, or " + accept;
                    case COPY ->
                        "has a copy of its store at this address, and the original is known at another; correct the address, or "
                                + accept;
                    case GIVEN_UP -> "was given up as lost; remove it from the configuration, or " + accept;
                    case EMPTY ->
                        "has an empty store, although it had data; correct its address or restore it; only if its data is lost for good, run foreshard init";
                    case CURRENT, RESTARTED, BEHIND, AHEAD_OF_ETCD -> null;
                });
    }

    /** @throws StoreException BROKEN if there is a {@link #refusal} */
    public void requireUsable() {
        Optional<String> refusal = refusal();
        if (refusal.isPresent()) {
            throw new StoreException(
                    StoreException.Code.BROKEN, "partition " + partition.id() + " " + refusal.get(), null);
        }
    }
}
