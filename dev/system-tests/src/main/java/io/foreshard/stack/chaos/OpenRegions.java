package io.foreshard.stack.chaos;

import io.foreshard.core.Region;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * The regions that a new policy may name. Each region has one partition, so a policy that allows only the region of an evacuation would leave its
 * customers without any home. Thread-safe.
 */
final class OpenRegions {

    private final Region staying;
    private final Region leaving;
    private final ReadWriteLock lock = new ReentrantReadWriteLock(true);
    private boolean isEvacuating;

    interface PolicyChange {
        void allowOnly(Region region) throws InterruptedException;
    }

    OpenRegions(Region staying, Region leaving) {
        this.staying = staying;
        this.leaving = leaving;
    }

    /** The region that the lasting policies allow. */
    Region staying() {
        return staying;
    }

    /** The region whose partition is evacuated. */
    Region leaving() {
        return leaving;
    }

    /** Gives odd turns the leaving region, as long as that is open. */
    void change(int turn, PolicyChange change) throws InterruptedException {
        Lock shared = lock.readLock();
        shared.lockInterruptibly();
        try {
            if (!isEvacuating && turn % 2 == 1) {
                change.allowOnly(leaving);
                return;
            }
        } finally {
            shared.unlock();
        }
        change.allowOnly(staying);
    }

    /** Waits for the changes under way that name the leaving region. */
    void setEvacuating(boolean evacuating) throws InterruptedException {
        Lock exclusive = lock.writeLock();
        exclusive.lockInterruptibly();
        try {
            isEvacuating = evacuating;
        } finally {
            exclusive.unlock();
        }
    }
}
