package io.foreshard.partitions;

import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;

/** Reads and writes the stamp of one store. Thread-safe; calls block. */
public interface Stamps {

    /** Asks the store who it is. That works before it is initialized. */
    StoreProof prove();

    /**
     * Writes a stamp, unless the store has been replaced or has gone back since the proof, or has a later stamp. A late attempt therefore never
     * lowers the epoch. It can only set the time back, which makes a restored store look older than it is.
     *
     * @return whether it has this stamp now
     */
    boolean write(StoreProof seen, StoreStamp stamp);

    PolicySnapshotSlot snapshot();
}
