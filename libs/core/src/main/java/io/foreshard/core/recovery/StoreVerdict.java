package io.foreshard.core.recovery;

import io.foreshard.core.PartitionId;
import java.util.Optional;

/** What a process may conclude from a store's proof. */
public enum StoreVerdict {
    /** The store is the known one, and as recent as etcd assumes. */
    CURRENT,
    /** Its server has restarted or was replaced. Only a {@link StoreAudit} can show whether it has lost a move. */
    RESTARTED,
    /** It has lost writes, and needs the same audit. */
    BEHIND,
    /** Its stamp is newer than etcd, which was therefore restored or lost. The store is served, since its records are the truth. */
    AHEAD_OF_ETCD,
    OTHER_PARTITION,
    OTHER_DEPLOYMENT,
    /** It is at another address than the known store, and is a dump of that or older. The original may still be in use. */
    COPY,
    /** It has nothing of Foreshard, although etcd knows a stamp of it. */
    EMPTY,
    GIVEN_UP;

    /**
     * Judges a proof. Stamps are written all the time, so the order of the readings matters.
     *
     * @param known its entries must have been read before the proof, and its issued epoch after it if the stamp is higher
     */
    public static StoreVerdict of(PartitionId partition, String address, StoreProof proof, KnownStores known) {
        if (proof.belongsToOtherThan(partition)) {
            return OTHER_PARTITION;
        }
        if (known.lost().contains(partition)) {
            return GIVEN_UP;
        }
        if (known.issued() > 0
                && proof.stamp()
                        .filter(stamp -> !stamp.deployment().equals(known.deployment()))
                        .isPresent()) {
            return OTHER_DEPLOYMENT;
        }
        if (proof.epoch() > known.issued()) {
            return AHEAD_OF_ETCD;
        }
        return known.of(partition)
                .flatMap(entry -> difference(address, proof, entry))
                .orElse(proof.hasChangedServer() ? RESTARTED : CURRENT);
    }

    private static Optional<StoreVerdict> difference(String address, StoreProof proof, KnownStores.Entry entry) {
        if (proof.partition().isEmpty()) {
            return Optional.of(EMPTY);
        }
        boolean isBehind = proof.epoch() < entry.confirmed();
        if (!address.equals(entry.address()) && (isBehind || !proof.database().equals(entry.database()))) {
            return Optional.of(COPY);
        }
        return isBehind ? Optional.of(BEHIND) : Optional.empty();
    }

    /** Returns whether no process uses the store until an operator has acted. */
    public boolean isRefusal() {
        return switch (this) {
            case OTHER_PARTITION, OTHER_DEPLOYMENT, COPY, EMPTY, GIVEN_UP -> true;
            case CURRENT, RESTARTED, BEHIND, AHEAD_OF_ETCD -> false;
        };
    }

    public boolean needsAudit() {
        return this == RESTARTED || this == BEHIND;
    }
}
