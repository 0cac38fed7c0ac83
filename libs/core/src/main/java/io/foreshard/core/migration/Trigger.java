package io.foreshard.core.migration;

import java.util.Arrays;
import java.util.Locale;

/**
 * What has led to a migration, and what such a migration may override.
 *
 * <p>A request has its permissions from its field {@code trigger}. Evacuations, balancings, sign-ups and gatherings have no symbol there. They are requested under the one
 * with the same permissions, and the field {@code purpose} names them.
 */
public enum Trigger {
    UNKNOWN,
    SCORE,
    RUN,
    FORECAST,
    ANOMALY,
    OPERATOR,
    /** A program moves what a customer has in one partition. */
    DRAIN,
    POLICY,
    EVACUATION,
    CAPACITY,
    SIGN_UP,
    /** A command has to write keys together that live in different partitions. */
    GATHER;

    /** Returns the trigger that a record or an event names, which is {@link #UNKNOWN} for that of a later release. */
    public static Trigger named(String name) {
        return Arrays.stream(values())
                .filter(trigger -> trigger.name().equals(name))
                .findAny()
                .orElse(UNKNOWN);
    }

    /** Returns the trigger of a request. Its purpose never gives it a permission that its symbol lacks. */
    public static Trigger ofRequest(String symbol, String purpose) {
        Trigger requested = named(symbol);
        Trigger narrowed = named(purpose);
        return narrowed.requestedAs() == requested ? narrowed : requested;
    }

    /** Returns the trigger whose name stands in the request. */
    public Trigger requestedAs() {
        return switch (this) {
            case EVACUATION, SIGN_UP -> POLICY;
            case CAPACITY, GATHER -> OPERATOR;
            case UNKNOWN, SCORE, RUN, FORECAST, ANOMALY, OPERATOR, DRAIN, POLICY -> this;
        };
    }

    /** Returns how the id begins if an executor, a sidecar or an operator makes the request. */
    public String idPrefix() {
        return switch (this) {
            case CAPACITY -> CompatibleTexts.CAPACITY_PREFIX;
            case EVACUATION -> CompatibleTexts.EVACUATION_PREFIX;
            case SIGN_UP -> CompatibleTexts.SIGN_UP_PREFIX;
            case UNKNOWN, SCORE, RUN, FORECAST, ANOMALY, OPERATOR, DRAIN, POLICY, GATHER ->
                name().toLowerCase(Locale.ROOT) + "-";
        };
    }

    /** Returns whether the move is meant to save waiting time. The others have to happen whether they pay or not. */
    public boolean followsDemand() {
        return this == SCORE || this == RUN || this == FORECAST || this == ANOMALY;
    }

    /** Returns whether the item must not stay. Such a move overrides an exclusion, and waits for the end of another migration of the item. */
    public boolean isMandatory() {
        return requestedAs() == POLICY;
    }

    public boolean movesControlGroup() {
        return isMandatory() || requestedAs() == OPERATOR;
    }
}
