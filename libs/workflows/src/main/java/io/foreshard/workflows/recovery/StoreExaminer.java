package io.foreshard.workflows.recovery;

import io.foreshard.core.recovery.StoreProof;
import io.foreshard.partitions.AsyncPartitionStore;
import java.time.Instant;

/** What a guard asks of one store and of etcd. Thread-safe; calls block. */
interface StoreExaminer extends AutoCloseable {

    AsyncPartitionStore store();

    /** Asks only the store. */
    StoreProof prove();

    /** Asks etcd and the store. */
    Examination examine();

    /** As {@link Auditor#hasLostMoves}. */
    boolean hasLostMoves(Examination examination);

    /** As {@link Auditor#fence}. */
    long fence(Examination examination, AuditControl control);

    /** Asks etcd whether any process has found that the store has gone back, since it was last reconciled. */
    boolean isRollbackNoted();

    /** Records in the store that it has been audited, unless another process was faster. */
    void stamp(Examination examination, Instant now);

    @Override
    void close();
}
