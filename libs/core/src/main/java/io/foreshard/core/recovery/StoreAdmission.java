package io.foreshard.core.recovery;

import io.foreshard.core.recovery.GuardState.Phase;
import java.util.Optional;

/**
 * Decides whether a process may use a store. A look compares the store with etcd, has it audited and stamped if it has restarted or gone back, and then opens or
 * closes the process's gate. While etcd does not answer, a store that has restarted is served without its audit, unless the process knows something against it.
 *
 * <p>A driver does what the {@link GuardState#phase} names, passes each answer to {@link #step}, and applies the change of the gate before it continues. It may
 * abandon a look after any step. Immutable.
 *
 * @param servesDuringAudit keeps a store open during its audit if it was admitted without etcd, or has all moves since its stamp, until it is shown to have gone
 *     back. This is for a process that serves clients. One that moves or deletes data on the word of a store has to wait for the audit
 */
public record StoreAdmission(boolean servesDuringAudit) {

    /** After this many failed readings in a row, the process goes by what it has seen itself. */
    static final int MAX_FAILED_READINGS = 2;

    /** What has to happen to the gate. Connections change it too, so the driver applies this to its latest state. */
    public sealed interface GateChange {

        record None() implements GateChange {}

        record CloseForAudit() implements GateChange {}

        /** Closes the gate for the reason that the verdict gives. */
        record Refuse() implements GateChange {}

        /** Has the arguments of {@link GateState#admitting}. */
        record Admit(StoreProof proof, long changesBefore) implements GateChange {}
    }

    /** The result of one signal. */
    public record Step(GuardState next, GateChange change) {

        private static Step to(GuardState next) {
            return new Step(next, new GateChange.None());
        }

        private static Step admitting(GuardState next, StoreProof proof) {
            return new Step(next, new GateChange.Admit(proof, next.changesBefore()));
        }
    }

    /**
     * Returns what a signal leads to.
     *
     * @throws IllegalStateException if the phase does not expect the signal
     */
    public Step step(GuardState state, GuardSignal signal, GateState gate) {
        if (signal instanceof GuardSignal.Begin) {
            return Step.to(state.beginning(gate.changes()));
        }
        Phase phase = state.phase();
        if (signal instanceof GuardSignal.Examined examined
                && (phase == Phase.EXAMINING || phase == Phase.REEXAMINING)) {
            return afterExamination(state.judging(examined.verdict()), examined, gate);
        }
        if (signal instanceof GuardSignal.EtcdFailed && phase == Phase.EXAMINING) {
            return Step.to(afterEtcdFailure(state, gate));
        }
        if (signal instanceof GuardSignal.Proved proved && phase == Phase.PROVING_WITHOUT_ETCD) {
            GuardState idle = state.enter(Phase.IDLE);
            return gate.isPlausible(proved.proof()) ? Step.admitting(idle, proved.proof()) : Step.to(idle);
        }
        if (signal instanceof GuardSignal.Stamped && phase == Phase.STAMPING) {
            return Step.to(state.enter(Phase.REEXAMINING));
        }
        if (phase == Phase.AUDITING || phase == Phase.SUPERSEDED) {
            return duringAudit(state, signal, gate);
        }
        throw unexpected(state, signal);
    }

    /** Returns whether the audit has to look for a rollback in etcd before its next step. It cannot find what another process has already corrected. */
    public boolean watchesForRollback(GuardState state, GateState gate) {
        return state.phase() == Phase.AUDITING && gate.isOpen();
    }

    /** Returns whether clients wait for a store that may serve them once the changes since its stamp are audited. */
    public boolean mayOpenEarly(GuardState state, GateState gate) {
        return servesDuringAudit
                && state.phase() == Phase.AUDITING
                && !state.hasGoneBack()
                && !gate.isOpen()
                && gate.isPlausible(state.audit().orElseThrow().proof());
    }

    /** A look has at most one audit. If the store needs another one after that, it waits for the next look. */
    private Step afterExamination(GuardState state, GuardSignal.Examined examined, GateState gate) {
        if (examined.verdict().needsAudit()) {
            Phase next = state.phase() == Phase.EXAMINING ? Phase.AUDITING : Phase.IDLE;
            return closeUnlessAllowed(state.enter(next), new RunningAudit(examined.proof(), examined.verdict()), gate);
        }
        GuardState idle = state.enter(Phase.IDLE);
        return examined.verdict().isRefusal()
                ? new Step(idle, new GateChange.Refuse())
                : Step.admitting(idle, examined.proof());
    }

    private static GuardState afterEtcdFailure(GuardState state, GateState gate) {
        int failures = Math.min(MAX_FAILED_READINGS, state.etcdFailures() + 1);
        boolean goesWithoutEtcd = gate.position() == GateState.Position.AWAITS_AUDIT
                && failures == MAX_FAILED_READINGS
                && !state.hasGoneBack();
        return state.withEtcdFailures(failures).enter(goesWithoutEtcd ? Phase.PROVING_WITHOUT_ETCD : Phase.IDLE);
    }

    private Step duringAudit(GuardState state, GuardSignal signal, GateState gate) {
        RunningAudit audit = state.audit().orElseThrow();
        if (signal instanceof GuardSignal.Proved proved) {
            return Step.to(audit.isSupersededBy(proved.proof()) ? state.enter(Phase.SUPERSEDED) : state);
        }
        if (signal instanceof GuardSignal.RollbackFound) {
            return closeUnlessAllowed(state, audit.afterRollback(), gate);
        }
        if (signal instanceof GuardSignal.AuditedSinceStamp audited) {
            return mayOpenEarly(state, gate) && !audited.isRollbackNoted()
                    ? Step.admitting(state, audit.proof())
                    : Step.to(state);
        }
        if (signal instanceof GuardSignal.AuditEnded) {
            return Step.to(state.enter(state.phase() == Phase.AUDITING ? Phase.STAMPING : Phase.REEXAMINING));
        }
        throw unexpected(state, signal);
    }

    private Step closeUnlessAllowed(GuardState state, RunningAudit audit, GateState gate) {
        Optional<StoreProof> served = gate.admitted().filter(proof -> servesDuringAudit && gate.isOpen());
        GuardState next = state.following(audit);
        return served.filter(audit::allowsServing).isPresent()
                ? Step.to(next)
                : new Step(next, new GateChange.CloseForAudit());
    }

    private static IllegalStateException unexpected(GuardState state, GuardSignal signal) {
        return new IllegalStateException(state.phase() + " does not expect " + signal);
    }
}
