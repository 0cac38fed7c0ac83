package io.foreshard.core.recovery;

/**
 * Decides whether a process continues its {@link StoreAudit}, and whether it may serve the store meanwhile. Immutable.
 *
 * <p>A sidecar closes a store that it is serving if the stamp is older than the confirmed one, if the proof is not the one with which it has admitted the
 * store, if the audit finds a lost move, or if etcd has a rollback of this store. It closes the store before the first correction, and looks for a rollback at
 * every step, because it cannot find what another process has already corrected. Losing etcd again does not reopen such a store. Clients' writes do not
 * mislead the audit, which compares owner records, and each correction of an item compares what it replaces.
 *
 * <p>An audit reads the proof again between its steps. One that has stopped proves nothing, since a second restart also changes the proof. A stamp therefore
 * always stands for a complete audit, so processes that never stop early can work beside those that do.
 *
 * <p>A sidecar serves a store before the audit is complete in two cases. In the first, the store has its confirmed stamp, and has missed none of the
 * changes since. It may still lack the last step of an earlier move, but it then has the item frozen or prepared, and refuses it anyway. In the second,
 * the store has restarted while etcd was unavailable, and is not older than the sidecar has seen it. The return of etcd is no evidence against such a
 * store.
 *
 * @param proof with which the audit began
 * @param verdict what the process has concluded so far
 */
public record RunningAudit(StoreProof proof, StoreVerdict verdict) {

    /** Returns the audit after this process or another one has found that the store has gone back. */
    public RunningAudit afterRollback() {
        return new RunningAudit(proof, StoreVerdict.BEHIND);
    }

    /**
     * Returns whether a store that is open may stay so. That holds only for the very state that was admitted without etcd, while nothing is known against it.
     *
     * @param admitted the proof with which the process has opened the store
     */
    public boolean allowsServing(StoreProof admitted) {
        return verdict == StoreVerdict.RESTARTED && proof.equals(admitted);
    }

    /**
     * Returns whether the audit has become pointless, because another process has completed one or the server has changed again. It then proves nothing: the
     * process writes no stamp, and judges the new proof by {@link StoreVerdict#of}.
     */
    public boolean isSupersededBy(StoreProof latest) {
        return !latest.equals(proof);
    }
}
