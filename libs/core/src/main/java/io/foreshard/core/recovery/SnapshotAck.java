package io.foreshard.core.recovery;

import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.KeyLayout;
import io.foreshard.core.keys.KeyRules;
import java.util.Optional;

/**
 * What etcd knows of the snapshot in one store. The acknowledgement is written before the first snapshot, so a store without one holds no change back. Immutable.
 *
 * @param revision no sidecar gets earlier policies than these from the store, or still goes by earlier ones that it got there
 * @param keyRules the fingerprint of the only rules that the store can vouch for; empty while they are being replaced
 */
public record SnapshotAck(PartitionId partition, long revision, Optional<String> keyRules) {
    /** Returns whether this store keeps a revision of the policies from being in force. */
    public boolean holdsBack(long policyRevision) {
        return revision < policyRevision;
    }

    /** Returns whether a sidecar with other rules than these could start from this store. */
    public boolean holdsBack(KeyRules registered) {
        return keyRules.filter(held -> KeyLayout.hasRules(held, registered)).isEmpty();
    }

    /**
     * Returns what etcd must hold before the write that earns this acknowledgement. It is true whether that write succeeds, fails or arrives late.
     *
     * @param recorded is empty beside a snapshot if etcd has lost it, or an operator has had it forgotten
     */
    public SnapshotAck beforeWrite(Optional<SnapshotAck> recorded, Optional<PolicySnapshotHead> held) {
        SnapshotAck known = recorded.or(
                        () -> held.map(head -> new SnapshotAck(partition, 0, Optional.of(head.keyRules()))))
                .orElse(this);
        return new SnapshotAck(
                partition, known.revision, known.keyRules.equals(keyRules) ? keyRules : Optional.empty());
    }
}
