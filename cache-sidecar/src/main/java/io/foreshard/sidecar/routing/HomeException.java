package io.foreshard.sidecar.routing;

import io.foreshard.core.access.Routing;
import io.foreshard.core.access.StaleIfError;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.memory.ByteBudget;

/**
 * An operation that no home did within its bounds. The message is the answer for the client: a code of Redis where there is one, what
 * happened, what to do. It names no server; without a stack trace.
 */
public final class HomeException extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private static final String BEHIND_UNKNOWN =
            "this was not done, since it is unknown whether the write before it was";

    private final Routing.Reason reason;
    private final Detail detail;

    /** What callers need to know beyond the reason. */
    private enum Detail {
        NONE,
        SILENCE,
        CHANGING_HOME,
        IN_DOUBT,
        BEHIND_UNKNOWN,
        NO_CACHE,
        NO_ROOM,
        AMBIGUOUS
    }

    public HomeException(Routing.Reason reason, String message) {
        this(reason, message, Detail.NONE);
    }

    private HomeException(Routing.Reason reason, String message, Detail detail) {
        super(message, null, false, false);
        this.reason = reason;
        this.detail = detail;
    }

    /** @param why in words that clients may read; empty for nothing to add */
    public static HomeException of(Key key, Routing.Reason reason, String why) {
        Detail detail = switch (reason) {
            case UNREACHABLE -> why.isEmpty() ? Detail.SILENCE : Detail.NONE;
            case MOVING -> Detail.CHANGING_HOME;
            case UNKNOWN, OVERLOADED, BROKEN -> Detail.NONE;
        };
        return new HomeException(reason, message(key, reason, why), detail);
    }

    private static String message(Key key, Routing.Reason reason, String why) {
        String item = "'" + key + "'";
        String text = switch (reason) {
            case MOVING -> "TRYAGAIN the home of " + item + " is changing; try again";
            case UNREACHABLE -> "UNAVAILABLE the home of " + item + " does not answer";
            case UNKNOWN -> "UNKNOWN whether the operation on " + item + " was done";
            case OVERLOADED -> "OVERLOADED the home of " + item + " did not process the operation in time";
            case BROKEN -> "ERR the home of " + item + " failed";
        };
        return why.isEmpty() ? text : text + "; " + why;
    }

    /** For a write that must not overtake an earlier one, which may still take effect. */
    public static HomeException behindUnknown(Key key) {
        return new HomeException(
                Routing.Reason.UNREACHABLE,
                message(key, Routing.Reason.UNREACHABLE, BEHIND_UNKNOWN),
                Detail.BEHIND_UNKNOWN);
    }

    /** For a write that is not done without an earlier one of its customer, whose error promises nothing. */
    public static HomeException behindFailure(Key key) {
        return new HomeException(
                Routing.Reason.UNREACHABLE,
                "UNAVAILABLE '" + key + "' was not written, since the write before it has failed");
    }

    /** Returns the failure of a later write of the same customer, which is not done. Only the same key is known to be moving. */
    HomeException passedOn(Key failed, Key later) {
        if (blocksLaterWrites()) {
            return behindUnknown(later);
        }
        if (reason == Routing.Reason.BROKEN) {
            return behindFailure(later);
        }
        return later.equals(failed) ? this : new HomeException(reason, String.valueOf(getMessage()));
    }

    /** For a command whose time has ended before any of its writes could take effect. */
    public static HomeException late() {
        return new HomeException(
                Routing.Reason.UNREACHABLE, "UNAVAILABLE nothing was done within sidecar.requestTimeout");
    }

    /** For a command whose time has ended before it could start. */
    public static HomeException notStarted() {
        return new HomeException(
                Routing.Reason.OVERLOADED,
                "OVERLOADED this command has waited behind others for all of sidecar.requestTimeout; send fewer at once");
    }

    /** Returns whether its write, or one before it, may still take effect. */
    public boolean blocksLaterWrites() {
        return reason == Routing.Reason.UNKNOWN || detail == Detail.BEHIND_UNKNOWN;
    }

    /** Returns whether the key's home kept changing, which refuses its writes and its strict reads alike. */
    public boolean foundHomeChanging() {
        return detail == Detail.CHANGING_HOME;
    }

    /** For a command on several keys that could not have all of them at once. */
    public static HomeException apart(Key key, String why) {
        return new HomeException(
                Routing.Reason.MOVING,
                "TRYAGAIN '" + key + "' and the command's other keys are not in one place: " + why);
    }

    /** For a write of a type that release 0.6 would misread. */
    public static HomeException notUpgraded() {
        return new HomeException(
                Routing.Reason.BROKEN,
                "UNSUPPORTED lists, sets and sorted sets need the last step of the upgrade; run foreshard init");
    }

    /** For a read whose value this process had no memory for. */
    public static HomeException noRoom() {
        return new HomeException(Routing.Reason.OVERLOADED, "OVERLOADED " + ByteBudget.ADVICE, Detail.NO_ROOM);
    }

    /** Returns whether it may succeed as soon as this process holds fewer values. */
    public boolean foundNoRoom() {
        return detail == Detail.NO_ROOM;
    }

    /** For a request that is at fault itself, so that the answer does not blame a home. */
    public static HomeException refused(String why) {
        return new HomeException(Routing.Reason.BROKEN, "ERR " + why);
    }

    /** For an item whose store answers, and is the wrong one, has lost the item or may lose it. */
    static HomeException inDoubt(Key key, String why) {
        return new HomeException(
                Routing.Reason.UNREACHABLE,
                "UNAVAILABLE the home of '" + key + "' is in doubt: " + why,
                Detail.IN_DOUBT);
    }

    /** For a store that answers, and is being audited or is read-only. The code is TRYAGAIN, because an import repeats a command after it. */
    static HomeException notServing(Key key, String why) {
        return new HomeException(
                Routing.Reason.OVERLOADED, "TRYAGAIN the home of '" + key + "' cannot do this at present: " + why);
    }

    /** For a distant key under {@code staleIfError}, whose older copy could answer later. */
    public static HomeException withoutCache(Key key) {
        return new HomeException(
                Routing.Reason.UNREACHABLE,
                "UNAVAILABLE '" + key + "' has staleIfError, and the region's cache does not answer",
                Detail.NO_CACHE);
    }

    /** For a write of such a key that was sent already. */
    public static HomeException writtenWithoutCache(Key key) {
        return of(key, Routing.Reason.UNKNOWN, "it has staleIfError, and the region's cache does not answer");
    }

    /** For a question about the home of a customer who has none at present. */
    public static HomeException beingErased() {
        return new HomeException(Routing.Reason.MOVING, "TRYAGAIN the customer is being erased");
    }

    /** For a look-up that has not heard from every partition. */
    public static HomeException notLookedUp() {
        return new HomeException(
                Routing.Reason.UNREACHABLE, "UNAVAILABLE the value could not be looked up; see the sidecar's log");
    }

    /** For a look-up whose value names no single customer. The value may be a secret, so the message names only its column. */
    public static HomeException ambiguous(String column) {
        return new HomeException(
                Routing.Reason.BROKEN,
                "ERR several customers have this value of " + column + "; change it for all but one of them",
                Detail.AMBIGUOUS);
    }

    public boolean isAmbiguous() {
        return detail == Detail.AMBIGUOUS;
    }

    public Routing.Reason reason() {
        return reason;
    }

    /** Returns what this failure of a read says about the key's home. Only a plain "does not answer" names no other cause. */
    public StaleIfError.Failure asReadFailure() {
        return switch (reason) {
            case UNREACHABLE -> detail == Detail.SILENCE ? StaleIfError.Failure.SILENCE : delayOrRefusal();
            case OVERLOADED -> delayOrRefusal();
            case MOVING, BROKEN, UNKNOWN -> StaleIfError.Failure.REFUSAL;
        };
    }

    private StaleIfError.Failure delayOrRefusal() {
        return detail == Detail.NONE ? StaleIfError.Failure.DELAY : StaleIfError.Failure.REFUSAL;
    }
}
