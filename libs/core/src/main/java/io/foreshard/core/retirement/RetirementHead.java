package io.foreshard.core.retirement;

import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.Horizon;
import java.util.Collection;

/**
 * What etcd holds of the retirements of a deployment, of which one at most is open. It changes only by compare-and-swap. Immutable.
 *
 * @param epoch of the open retirement. Each write before the decision gives it a new one
 * @param forgottenUpTo the epoch of the latest retirement that has decided to forget anything
 * @param completedUpTo the same for those that have ended. A store whose horizon is below it has missed one
 * @param versionFloor is above the versions of all that was retired
 * @param revision at which it was written; 0 if it never was
 */
public record RetirementHead(
        Stage stage, long epoch, long forgottenUpTo, long completedUpTo, long versionFloor, long revision) {
    public static final RetirementHead NONE = new RetirementHead(Stage.IDLE, 0, 0, 0, 0, 0);

    /** What the stores may have obeyed. */
    public enum Stage {
        IDLE,
        /** Customers are being marked, and no store is concerned. */
        MARKING,
        /** Keys may be frozen. Any process may still decide to forget nothing. */
        FREEZING,
        /** The plan is final, and any process may carry it out. */
        DECIDED
    }

    public boolean isOpen() {
        return stage != Stage.IDLE;
    }

    /** Returns this head as etcd holds it after a write with this revision and epoch. */
    public RetirementHead writtenAt(long newRevision, long epochOfWrite) {
        long own = takesEpoch() ? epochOfWrite : epoch;
        return new RetirementHead(stage, own, forgottenUpTo, completedUpTo, versionFloor, newRevision);
    }

    public boolean takesEpoch() {
        return stage == Stage.MARKING || stage == Stage.FREEZING;
    }

    /** Returns whether a store has obeyed all retirements that have ended. */
    public boolean isKnownTo(Horizon store) {
        return store.homes() >= completedUpTo;
    }

    /**
     * Returns the horizon that lets the stores remove the fences of all that has ended. The arguments and this head must have been read in their order, with
     * this head second.
     *
     * @param currentEpoch no attempt that is registered later has this epoch or a lower one
     * @param migrations all that are not parked
     */
    public Horizon horizonOfMoves(long currentEpoch, Collection<StoredRecord> migrations) {
        long moves = migrations.stream()
                .filter(stored -> stored.record().state().compareTo(MigrationState.COMMITTED) < 0)
                .mapToLong(stored -> stored.epoch() - 1)
                .reduce(isOpen() ? Math.min(currentEpoch, epoch - 1) : currentEpoch, Math::min);
        return new Horizon(moves, 0, 0);
    }

    RetirementHead in(Stage next) {
        return new RetirementHead(next, epoch, forgottenUpTo, completedUpTo, versionFloor, revision);
    }

    RetirementHead withFloorAtLeast(long floor) {
        return new RetirementHead(stage, epoch, forgottenUpTo, completedUpTo, Math.max(versionFloor, floor), revision);
    }

    RetirementHead decided(RetirementPlan plan) {
        long upTo = plan.forgetsNothing() ? forgottenUpTo : epoch;
        return new RetirementHead(Stage.DECIDED, epoch, upTo, completedUpTo, versionFloor, revision);
    }

    RetirementHead ended() {
        return new RetirementHead(Stage.IDLE, epoch, forgottenUpTo, forgottenUpTo, versionFloor, revision);
    }
}
