package io.foreshard.schemas.moves;

import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MoveOutcome;
import java.util.Set;

/** Computes the outcome that an event of a migration reports, and says how much of the work after that outcome is done. Pure. */
public final class OutcomeRules {
    /** The planner refuses a request on probation with this cause if its confirmation has come before its admission. */
    public static final String CONFIRMED_EARLY = "CONFIRMED_EARLY";

    private static final Set<String> OVERTAKEN = Set.of("MIGRATION_IN_PROGRESS", "MAP_CHANGED");

    private OutcomeRules() {}

    /** @param dropsShadow whether an abort, if there is one, only ends a shadow that was not needed */
    public static MoveOutcome outcomeOf(MigrationState state, boolean dropsShadow) {
        return switch (state) {
            case UNKNOWN, PLANNED, REGISTERED, COPYING, CATCHING_UP, SHADOWING, READY, FROZEN -> MoveOutcome.PENDING;
            case COMMITTED, RELEASING, COOLDOWN, CLEANING, DONE -> MoveOutcome.MOVED;
            case ABORTING, ABORTED -> dropsShadow ? MoveOutcome.DROPPED : MoveOutcome.ABORTED;
            case REFUSED -> MoveOutcome.REFUSED;
        };
    }

    /** Returns the outcome of a move that has no probation. */
    public static MoveOutcome outcomeOf(MigrationState state) {
        return outcomeOf(state, /* dropsShadow= */ false);
    }

    /** Of a request on probation and its confirmation, only one becomes a migration. Returns whether a refusal is the answer to the other one. */
    public static boolean isRedundantRefusal(String cause, boolean isConfirmation) {
        return cause.equals(CONFIRMED_EARLY) || (isConfirmation && isOvertaken(cause));
    }

    /** Returns whether this cause means that another migration of the item came first. */
    public static boolean isOvertaken(String cause) {
        return OVERTAKEN.contains(cause);
    }

    /** Returns whether the item has moved and both stores know it, so that only the cooldown and the deletion of the old copy are left. */
    public static boolean hasArrived(MigrationEvent event) {
        return event.getOutcome() == MoveOutcome.MOVED && event.getState().compareTo(MigrationState.COOLDOWN) >= 0;
    }

    /** Returns whether the migration has cleaned up, or never began. */
    public static boolean isLast(MigrationEvent event) {
        MigrationState state = event.getState();
        return state == MigrationState.DONE || state == MigrationState.ABORTED || state == MigrationState.REFUSED;
    }

    /** Returns whether this is the last event of a request that has left the item where it was. */
    public static boolean endsWithoutMove(MigrationEvent event) {
        return isLast(event) && event.getOutcome() != MoveOutcome.MOVED;
    }
}
