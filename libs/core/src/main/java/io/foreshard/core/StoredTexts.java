package io.foreshard.core;

/**
 * The texts and the parts of ids that carry a fact in a stored record. The schema of a released record never changes, so a fact for which it has no field
 * travels in one that it has.
 *
 * <p>A release may reword any other message, but none of these: it would then misread what earlier releases have stored. {@code StoredTextsTest} freezes
 * them. Give a new fact a header of its own instead. This class is not in the module of the schemas, because the pure protocols write these texts, and
 * must not depend on Avro and Kafka.
 */
public final class StoredTexts {

    /** The id of a request begins with this if its trigger is a balancing of partitions. Its symbol is then OPERATOR. */
    public static final String CAPACITY_PREFIX = "balance-";

    /** The id of a request begins with this if its trigger is an evacuation. Its symbol is then POLICY. */
    public static final String EVACUATION_PREFIX = "evacuation-";

    /** The id of a request begins with this if its trigger is a sign-up. Its symbol is then POLICY. */
    public static final String SIGN_UP_PREFIX = "sign-up-";

    /** The id of the planner's request on probation ends with this. */
    public static final String PROBATION_SUFFIX = "-probation";

    /** The id of a confirmation is that of the request on probation, followed by this. */
    public static final String CONFIRMATION_SUFFIX = "-confirmation";

    /** The planner refuses a request on probation with this cause if its confirmation has come before its admission. */
    public static final String CONFIRMED_EARLY = "CONFIRMED_EARLY";

    /** The detail of an abort contains this if the shadow has given way to a move to another target. */
    public static final String OVERRULED = "a move to another target was requested";

    /** This is the detail of an abort at the deadline, if the shadow was needed. */
    public static final String NOT_FROZEN_IN_TIME = "the shadow was confirmed, but the cutover did not come in time";

    /** In the detail of an abort, this precedes the failure that was being retried when time ran out. */
    public static final String LAST_FAILURE = "the last try failed: ";

    /** The name of a partition in a score begins with this if there is no shard map, and the home is only assumed. */
    public static final String ASSUMED_HOME_PREFIX = "first-used-in-";

    private StoredTexts() {}
}
