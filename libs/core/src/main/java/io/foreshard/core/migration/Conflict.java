package io.foreshard.core.migration;

/** What becomes of a request for an item that already has a migration. */
public enum Conflict {
    /** It is the request of that migration. */
    REPEATED,
    /** That migration comes first. */
    IN_PROGRESS,
    /** That migration cannot delete its copy. A reverse would have to replace the copy, and if it were aborted, it could not clean up either. */
    BLOCKED,
    /** The request is the reverse of a migration in its cooldown, and takes its place. */
    REPLACES,
    /** The request leads to a third partition. An old copy is not worth keeping a busy item in the wrong region. */
    ENDS_COOLDOWN;

    /** Returns whether the result of {@link #of} depends on the clean-up, so that the caller has to look for an obstacle. */
    public static boolean dependsOnCleanUp(MigrationRecord existing, MigrationRecord wanted) {
        return of(existing, wanted, /* isCleanUpBlocked= */ true) == BLOCKED;
    }

    /** Returns whether the request was made for an earlier stay at the same home. It will be refused, so it must not take the place of a migration that has a copy to delete. */
    public static boolean isOutdated(StoredRecord cooling, MigrationRecord wanted) {
        return wanted.sourceHome().epoch() < cooling.epoch();
    }

    /** Returns whether a request that would wait for the end of this cooldown is certain to be refused then, as a repeated sign-up is. */
    public static boolean waitsInVain(StoredRecord existing, MigrationRecord wanted) {
        return Trigger.named(wanted.origin().trigger()).isMandatory()
                && existing.record().state() == MigrationState.COOLDOWN
                && isOutdated(existing, wanted);
    }

    public static Conflict of(MigrationRecord existing, MigrationRecord wanted, boolean isCleanUpBlocked) {
        if (existing.migrationId().equals(wanted.migrationId())) {
            return REPEATED;
        }
        boolean isCooling = existing.state() == MigrationState.COOLDOWN;
        if (isCleanUpBlocked && (isCooling || existing.state() == MigrationState.ABORTING)) {
            return BLOCKED;
        }
        if (isCooling && wanted.isOfCustomer() != existing.isOfCustomer()) {
            return ENDS_COOLDOWN;
        }
        if (!isCooling || !wanted.sourceHome().partition().equals(existing.target())) {
            return IN_PROGRESS;
        }
        return wanted.target().equals(existing.sourceHome().partition()) ? REPLACES : ENDS_COOLDOWN;
    }
}
