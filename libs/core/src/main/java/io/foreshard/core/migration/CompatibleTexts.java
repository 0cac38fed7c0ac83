package io.foreshard.core.migration;

/**
 * The ids and sentences from which processes of release 0.6 read facts. They are only ever written: this release has a field for each of the facts. They must
 * stay as they are for as long as 0.6 may run beside it.
 */
public final class CompatibleTexts {
    /** The id of a request on probation ends with this. */
    public static final String PROBATION_SUFFIX = "-probation";

    /** The id of a confirmation is that of the request on probation, followed by this. */
    public static final String CONFIRMATION_SUFFIX = "-confirmation";

    /** The id of a part of a customer's move begins with the id of that move, followed by this. */
    public static final String PART_SEPARATOR = "/";

    /** The reason for an abort contains this if the shadow gives way to a move to another target. */
    public static final String OVERRULED = "a move to another target was requested";

    /** This is the detail of an abort at the deadline, if the shadow was needed. */
    static final String NOT_FROZEN_IN_TIME = "the shadow was confirmed, but the cutover did not come in time";

    /** In the detail of an abort, this precedes the failure that was being retried. */
    static final String LAST_FAILURE = "the last try failed: ";

    static final String CAPACITY_PREFIX = "balance-";
    static final String EVACUATION_PREFIX = "evacuation-";
    static final String SIGN_UP_PREFIX = "sign-up-";

    private CompatibleTexts() {}
}
