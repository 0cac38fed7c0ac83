package io.foreshard.core.migration;

import io.foreshard.core.StoredTexts;
import java.util.Optional;
import java.util.Set;

/**
 * Tells from the requests and events of migrations what has become of a probation, so that planner, metrics, history and demo agree. Pure.
 *
 * <p>When the planner sees the demand that a shadow waits for, it sends a second, confident request: the confirmation. Only one of the two becomes a migration,
 * and the other is answered with a refusal. The released records have no field that relates them, so the ends of their ids do.
 */
public final class Probation {
    private static final Set<String> OVERTAKEN = Set.of("MIGRATION_IN_PROGRESS", Cause.MAP_CHANGED.name());

    /** How a probation has ended. */
    public enum End {
        /** The item has moved. */
        CONFIRMED,
        /** The shadow was not needed, which is no failure. */
        DROPPED,
        /** A failure, an operator or a policy has aborted the migration. */
        INTERRUPTED
    }

    private Probation() {}

    /** Returns the end that an event with these fields shows. It is empty before the end, and for a move without probation. */
    public static Optional<End> endOf(String verdict, String state, String cause, String detail) {
        if (!verdict.equals(Verdict.PROBATION.name()) || cause.equals(Cause.CLEANUP_BLOCKED.name())) {
            return Optional.empty();
        }
        return switch (state) {
            case "COMMITTED", "RELEASING", "COOLDOWN", "CLEANING", "DONE" -> Optional.of(End.CONFIRMED);
            case "ABORTING", "ABORTED" -> Optional.of(isUnneeded(cause, detail) ? End.DROPPED : End.INTERRUPTED);
            default -> Optional.empty();
        };
    }

    private static boolean isUnneeded(String cause, String detail) {
        return (cause.equals(Cause.DEADLINE.name())
                        && !detail.equals(StoredTexts.NOT_FROZEN_IN_TIME)
                        && MigrationProtocol.lastFailure(detail).isEmpty())
                || cause.equals(Cause.NOTHING_TO_MOVE.name())
                || (cause.equals(Cause.ABORT_REQUESTED.name()) && detail.contains(StoredTexts.OVERRULED));
    }

    /** Returns whether an event only says that the other request of the same move counts, so that it is no attempt of its own. */
    public static boolean isRedundantRefusal(String migrationId, String state, String cause) {
        return state.equals("REFUSED")
                && (cause.equals(StoredTexts.CONFIRMED_EARLY)
                        || (confirmedBy(migrationId).isPresent() && OVERTAKEN.contains(cause)));
    }

    /** Returns the id under which the planner requests a move on probation. */
    public static String requestId(String moveId) {
        return moveId + StoredTexts.PROBATION_SUFFIX;
    }

    /** Returns whether {@link #requestId} has made this id. */
    public static boolean isRequestId(String id) {
        return id.endsWith(StoredTexts.PROBATION_SUFFIX);
    }

    public static String confirmationId(String requestId) {
        return requestId + StoredTexts.CONFIRMATION_SUFFIX;
    }

    /** Returns the id of the request on probation, if this is the id of its confirmation. */
    public static Optional<String> confirmedBy(String id) {
        return id.endsWith(StoredTexts.PROBATION_SUFFIX + StoredTexts.CONFIRMATION_SUFFIX)
                ? Optional.of(id.substring(0, id.length() - StoredTexts.CONFIRMATION_SUFFIX.length()))
                : Optional.empty();
    }
}
