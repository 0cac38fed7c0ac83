package io.foreshard.core.recovery;

/** What a driver reports to {@link StoreAdmission}. */
public sealed interface GuardSignal {

    /** A look at the store begins. It replaces one that a failed call has ended. */
    record Begin() implements GuardSignal {}

    /** The store's proof was compared with etcd. */
    record Examined(StoreProof proof, StoreVerdict verdict) implements GuardSignal {}

    /** etcd did not answer the first examination of a look. */
    record EtcdFailed() implements GuardSignal {}

    /** The store alone was asked for its proof. An audit does that between its steps. */
    record Proved(StoreProof proof) implements GuardSignal {}

    /** The audit is about to make its first correction, or has read in etcd that another process has made one. */
    record RollbackFound() implements GuardSignal {}

    /**
     * The audit has covered the changes since the store's stamp.
     *
     * @param isRollbackNoted whether etcd had a rollback of this store afterwards
     */
    record AuditedSinceStamp(boolean isRollbackNoted) implements GuardSignal {}

    record AuditEnded() implements GuardSignal {}

    /** The store was offered its new stamp. It refuses that if it has changed meanwhile. */
    record Stamped() implements GuardSignal {}
}
