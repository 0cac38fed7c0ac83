package io.foreshard.core.recovery;

import java.util.Optional;

/**
 * What one process has concluded about one store, as the state of {@link StoreAdmission}. Immutable.
 *
 * @param verdict that of the latest comparison with etcd; empty before the first one
 * @param etcdFailures how many looks in a row have failed to reach etcd, up to a limit
 * @param hasGoneBack outlasts an audit that fails, so that losing etcd again does not open the store
 * @param audit the one of the present look
 * @param changesBefore the {@link GateState#changes} at the beginning of that look
 */
public record GuardState(
        Phase phase,
        Optional<StoreVerdict> verdict,
        int etcdFailures,
        boolean hasGoneBack,
        Optional<RunningAudit> audit,
        long changesBefore) {

    public static final GuardState INITIAL =
            new GuardState(Phase.IDLE, Optional.empty(), 0, false, Optional.empty(), 0);

    /** Names what the driver has to do next. */
    public enum Phase {
        IDLE,
        /** It compares the store's proof with etcd. */
        EXAMINING,
        /** It asks the store alone for its proof. */
        PROVING_WITHOUT_ETCD,
        /** It runs the {@link StoreAudit}. */
        AUDITING,
        /** It ends the audit, which has become pointless and proves nothing. */
        SUPERSEDED,
        STAMPING,
        /** It compares the proof with etcd again, which also shows whether another process has been faster. */
        REEXAMINING
    }

    GuardState beginning(long changes) {
        return new GuardState(Phase.EXAMINING, verdict, etcdFailures, hasGoneBack, Optional.empty(), changes);
    }

    GuardState enter(Phase next) {
        return new GuardState(next, verdict, etcdFailures, hasGoneBack, audit, changesBefore);
    }

    GuardState withEtcdFailures(int failures) {
        return new GuardState(phase, verdict, failures, hasGoneBack, audit, changesBefore);
    }

    /** Takes a verdict. Only one that needs no audit ends the memory of a rollback. */
    GuardState judging(StoreVerdict latest) {
        return new GuardState(phase, Optional.of(latest), 0, hasGoneBack && latest.needsAudit(), audit, changesBefore);
    }

    GuardState following(RunningAudit running) {
        boolean isBehind = hasGoneBack || running.verdict() == StoreVerdict.BEHIND;
        return new GuardState(phase, verdict, etcdFailures, isBehind, Optional.of(running), changesBefore);
    }
}
