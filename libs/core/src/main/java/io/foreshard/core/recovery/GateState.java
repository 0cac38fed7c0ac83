package io.foreshard.core.recovery;

import io.foreshard.core.PartitionId;
import java.util.Optional;

/**
 * Says whether a process lets calls through to a store. A new connection can close the gate, and only {@link StoreAdmission} opens it. Immutable.
 *
 * @param admitted the latest proof that has passed
 * @param lastServer the server that the latest connection has reached
 * @param changes grows whenever a connection reaches another server that is in doubt
 */
public record GateState(
        PartitionId partition, Position position, Optional<StoreProof> admitted, String lastServer, long changes) {

    /** Says whether calls pass, and what has to happen if they do not. */
    public enum Position {
        OPEN,
        AWAITS_AUDIT,
        AWAITS_OPERATOR
    }

    /** Returns the gate of a process that has no connection yet. */
    public static GateState initial(PartitionId partition) {
        return new GateState(partition, Position.OPEN, Optional.empty(), "", 0);
    }

    public boolean isOpen() {
        return position == Position.OPEN;
    }

    /** Returns whether this process alone knows nothing against the store. */
    public boolean isPlausible(StoreProof proof) {
        return !proof.belongsToOtherThan(partition)
                && proof.epoch() >= admitted.map(StoreProof::epoch).orElse(0L);
    }

    /** Takes the proof of a new connection. A server passes if its stamp says that it needs no audit, and is not older than what this process has seen. */
    public GateState observing(StoreProof proof) {
        if (proof.server().equals(lastServer)) {
            return this;
        }
        return isOpen() && isPlausible(proof) && !proof.hasChangedServer()
                ? openedFor(proof)
                : new GateState(partition, Position.AWAITS_AUDIT, admitted, proof.server(), changes + 1);
    }

    /** Opens the gate, unless a connection has reached yet another server since {@link #changes} had this number. */
    public GateState admitting(StoreProof proof, long changesBefore) {
        return changes == changesBefore || proof.server().equals(lastServer) ? openedFor(proof) : this;
    }

    public GateState closedForAudit() {
        return new GateState(partition, Position.AWAITS_AUDIT, admitted, lastServer, changes);
    }

    public GateState refusing() {
        return new GateState(partition, Position.AWAITS_OPERATOR, admitted, lastServer, changes);
    }

    private GateState openedFor(StoreProof proof) {
        return new GateState(partition, Position.OPEN, Optional.of(proof), proof.server(), changes);
    }
}
