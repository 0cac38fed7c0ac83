package io.foreshard.schemas.upgrade;

import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.RequestPurpose;
import io.foreshard.schemas.moves.OutcomeRules;
import org.apache.avro.Schema;
import org.apache.kafka.common.header.Headers;

/**
 * Reads the facts that the releases up to 0.6 kept in the ids and the sentences of migrations. It completes their requests and events, and its public methods
 * do the same for the values that those releases have written to etcd. Pure.
 */
public final class StoredMigrations {
    private static final String CONFIRMATION = "-confirmation";
    private static final String LAST_FAILURE = "the last try failed: ";

    private StoredMigrations() {}

    static void fillRequest(MigrationRequest request, Schema written, Headers headers) {
        if (written.getField("purpose") != null) {
            return;
        }
        String id = request.getId();
        request.put("purpose", purposeOf(request.getTrigger().name(), id));
        if (isConfirmation(id)) {
            request.put("confirms", id.substring(0, id.length() - CONFIRMATION.length()));
        }
        request.put("partOfCustomerMove", request.getGroup() != null && id.startsWith(request.getGroup() + "/"));
    }

    static void fillEvent(MigrationEvent event, Schema written, Headers headers) {
        if (written.getField("outcome") != null) {
            return;
        }
        String detail = event.getDetail();
        MoveOutcome outcome =
                OutcomeRules.outcomeOf(event.getState(), dropsShadow(event.getVerdict(), event.getCause(), detail));
        event.put("outcome", outcome);
        if (outcome == MoveOutcome.REFUSED) {
            event.put(
                    "redundant",
                    OutcomeRules.isRedundantRefusal(event.getCause(), isConfirmation(event.getMigrationId())));
        } else if (detail.contains(LAST_FAILURE)) {
            event.put("lastFailure", detail.substring(detail.indexOf(LAST_FAILURE) + LAST_FAILURE.length()));
        }
    }

    /**
     * Returns the name of the trigger that has led to a migration. Release 0.3 stored only the request's symbol.
     *
     * @param stored the name that is stored with it, or empty if there is none
     */
    public static String triggerOf(String stored, String migrationId) {
        RequestPurpose purpose = purposeOf(stored, migrationId);
        return purpose == RequestPurpose.NONE ? stored : purpose.name();
    }

    /** Returns whether an abort with this cause and this detail only ends a shadow that was not needed. */
    public static boolean dropsShadow(String verdict, String cause, String detail) {
        boolean isUnneeded = switch (cause) {
            case "DEADLINE" ->
                !detail.equals("the shadow was confirmed, but the cutover did not come in time")
                        && !detail.contains(LAST_FAILURE);
            case "NOTHING_TO_MOVE" -> true;
            case "ABORT_REQUESTED" -> overrules(detail);
            default -> false;
        };
        return isUnneeded && verdict.equals("PROBATION");
    }

    /** Returns whether the reason for an abort says that the shadow gives way to a move to another target. */
    public static boolean overrules(String reason) {
        return reason.contains("a move to another target was requested");
    }

    private static RequestPurpose purposeOf(String trigger, String id) {
        if (id.startsWith("balance-") && (trigger.isEmpty() || trigger.equals("OPERATOR"))) {
            return RequestPurpose.CAPACITY;
        }
        if (!trigger.isEmpty() && !trigger.equals("POLICY")) {
            return RequestPurpose.NONE;
        }
        if (id.startsWith("evacuation-")) {
            return RequestPurpose.EVACUATION;
        }
        return id.startsWith("sign-up-") ? RequestPurpose.SIGN_UP : RequestPurpose.NONE;
    }

    private static boolean isConfirmation(String id) {
        return id.endsWith("-probation" + CONFIRMATION);
    }
}
