package io.foreshard.core.migration;

import java.util.Optional;

/**
 * What is known of an abort beyond its {@link Cause}. Immutable.
 *
 * @param dropsShadow whether it only ends a shadow on probation that was not needed, which is no failure
 * @param lastFailure the failure that was being retried when a deadline or a request ended the tries; an executor that takes the abort over does not know it
 */
public record AbortFacts(boolean dropsShadow, Optional<String> lastFailure) {
    /** Those of a migration that is not being aborted. */
    public static final AbortFacts NONE = new AbortFacts(false, Optional.empty());
}
