package io.foreshard.executor.run;

import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.store.ItemSnapshot;
import java.util.List;
import java.util.Optional;

/** Says what a request means to a migration on probation, and how many of these an executor takes from the planner. Pure. */
final class ShadowRules {
    private static final int MAX_SHADOWS = 1_000;

    /** An idle shadow is sent every two seconds at most, so shadows of this size take a quarter of the rate of copies. */
    private static final double MAX_SECONDS_OF_COPYING = 0.5;

    private ShadowRules() {}

    /** Returns whether a confident request ends a probation: by the cutover if it has the same target, and otherwise by an abort. */
    static boolean decides(MigrationRecord wanted, MigrationRecord existing) {
        return wanted.verdict() == Verdict.CONFIDENT
                && existing.verdict() == Verdict.PROBATION
                && existing.state().compareTo(MigrationState.SHADOWING) <= 0
                && wanted.sourceHome().equals(existing.sourceHome());
    }

    static boolean isUnconfirmed(Migration at) {
        return !at.isCertain() && at.state().compareTo(MigrationState.SHADOWING) <= 0;
    }

    /** Returns the refusal of one more shadow, if polling it would take from the moves that are certain. */
    static Optional<StartResult> refusalOfAnother(List<Migration> held, double copyBytesPerSecond) {
        List<Migration> shadows =
                held.stream().filter(ShadowRules::isUnconfirmed).toList();
        long bytes = shadows.stream()
                .flatMap(at -> at.copy().snapshot().stream())
                .mapToLong(ItemSnapshot::bytes)
                .sum();
        if (shadows.size() < MAX_SHADOWS && bytes < MAX_SECONDS_OF_COPYING * copyBytesPerSecond) {
            return Optional.empty();
        }
        String detail = "the executor has " + shadows.size() + " shadows of " + bytes + " bytes on probation";
        return Optional.of(new StartResult(StartResult.Kind.REFUSED, "TOO_MANY_SHADOWS", detail));
    }
}
