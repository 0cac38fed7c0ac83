package io.foreshard.core.migration;

/**
 * Why a migration was requested. It is kept with the record so that whichever executor ends the migration can report it.
 * Immutable.
 *
 * @param trigger the name of a {@link Trigger}; empty if that is not known
 * @param reason in words; it is cut to {@link #MAX_REASON_LENGTH} characters, because every step writes it to etcd again
 */
public record Origin(String trigger, String reason) {

    public static final int MAX_REASON_LENGTH = 400;

    /** The origin of a stored record that has none. */
    public static final Origin UNKNOWN = new Origin("", "");

    public Origin {
        if (reason.codePointCount(0, reason.length()) > MAX_REASON_LENGTH) {
            reason = reason.substring(0, reason.offsetByCodePoints(0, MAX_REASON_LENGTH - 1)) + "…";
        }
    }

    public boolean followsDemand() {
        return Trigger.named(trigger).followsDemand();
    }
}
