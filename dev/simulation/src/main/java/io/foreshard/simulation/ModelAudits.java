package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.GateState;
import io.foreshard.core.recovery.GuardSignal;
import io.foreshard.core.recovery.GuardState;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.StoreAdmission;
import io.foreshard.core.recovery.StoreAdmission.GateChange;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.recovery.StoreVerdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Several processes run the shipped {@link StoreAdmission} for one restored store, with their steps in any order. Some serve it already, some lose etcd,
 * and the store may be restored once more meanwhile. Mutable; belongs to one thread.
 */
final class ModelAudits {

    private static final int PROCESSES = 3;
    private static final int MAX_STEPS = 1_000;
    private static final long CONFIRMED_EPOCH = 2;
    private static final String DEPLOYMENT = "model";
    private static final String ADDRESS = "address";
    private static final String DATABASE = "database";

    /** The store under audit. */
    interface Subject {
        void restore();

        void abortUndecided();

        /** Applies some of the corrections that are due, and returns whether there were any. */
        boolean correctSome();

        /** Returns the items that the store claims although the map names another home. */
        List<ItemId> falseClaims();

        void requireNoSecondHome();
    }

    private final World world;
    private final PartitionId partition;
    private final Subject store;
    private final KnownStores known;
    private final StoreStamp stampOfBackup;
    private StoreStamp stamp;
    private int incarnation;
    private boolean isRollbackNoted;

    ModelAudits(World world, PartitionId partition, Subject store) {
        this.world = world;
        this.partition = partition;
        this.store = store;
        var entry = new KnownStores.Entry(ADDRESS, DATABASE, CONFIRMED_EPOCH);
        this.known = new KnownStores(DEPLOYMENT, CONFIRMED_EPOCH, Map.of(partition, entry), Set.of());
        // A backup from after the latest stamp looks like a mere restart.
        long epoch = world.dice.chance(0.7) ? CONFIRMED_EPOCH : CONFIRMED_EPOCH - 1;
        this.stampOfBackup = new StoreStamp(DEPLOYMENT, epoch, Instant.EPOCH, "0 " + DATABASE);
        this.stamp = stampOfBackup;
    }

    /** Restores the store, and returns when every process has accepted it. */
    void run() {
        Dice pace = world.separateDice();
        List<ColdLookUp> lookUps = coldLookUps();
        lookUps.forEach(ColdLookUp::step);
        List<Guard> auditing =
                Stream.generate(Guard::new).limit(PROCESSES).collect(Collectors.toCollection(ArrayList::new));
        restore();
        for (int step = 0; !auditing.isEmpty(); step++) {
            if (step == MAX_STEPS) {
                throw new Violation("audits and repairs end", proof().toString());
            }
            if (incarnation == 1 && world.dice.chance(0.04)) {
                restore();
            }
            world.dice.pick(auditing).step();
            // A look-up has to be able to outlast the end of an audit, which takes several steps.
            if (pace.chance(0.3)) {
                pace.pick(lookUps).step();
            }
            auditing.removeIf(process -> process.hasAccepted);
        }
    }

    /** The second sidecar sees a store that was never stamped, and the third a Redis that hides its incarnation. */
    private List<ColdLookUp> coldLookUps() {
        var ofHidden = new StoreStamp(DEPLOYMENT, CONFIRMED_EPOCH, Instant.EPOCH, "/ ");
        return Stream.<Supplier<StoreProof>>of(
                        this::proof,
                        () -> new StoreProof(Optional.of(partition), DATABASE, proof().incarnation(), Optional.empty()),
                        () -> new StoreProof(Optional.of(partition), "", "/", Optional.of(ofHidden)))
                .map(shown -> new ColdLookUp(world, shown, store::falseClaims))
                .toList();
    }

    private void restore() {
        store.restore();
        stamp = stampOfBackup;
        incarnation++;
    }

    private StoreProof proof() {
        return new StoreProof(Optional.of(partition), DATABASE, Integer.toString(incarnation), Optional.of(stamp));
    }

    /** Does what the phases of the admission name, one call per step, and keeps the gate of one process. */
    private final class Guard {

        private final StoreAdmission admission = new StoreAdmission(world.dice.chance(0.8));
        private GuardState state = GuardState.INITIAL;
        private GateState gate = GateState.initial(partition);
        private long failingReadings = world.dice.chance(0.5) ? 2 : 0;
        private StoreProof examined = proof();
        private boolean hasAborted;
        private boolean auditsSinceStamp;
        private boolean wasSuperseded;
        private boolean hasAccepted;

        /** Whether the process was shown that the store has gone back. The invariant goes by this, and not by the state that it checks. */
        private boolean isWarned;

        /** The process has either used the store before the restore, or starts afterwards. */
        Guard() {
            if (world.dice.chance(0.5)) {
                gate = gate.observing(proof());
            }
        }

        void step() {
            // A connection may also outlast a restore, as it does behind a proxy.
            if (gate.lastServer().isEmpty() || world.dice.chance(0.5)) {
                gate = gate.observing(proof());
            }
            switch (state.phase()) {
                case IDLE -> report(new GuardSignal.Begin());
                case EXAMINING -> examineUnlessEtcdFails();
                case PROVING_WITHOUT_ETCD -> report(new GuardSignal.Proved(proof()));
                case AUDITING -> auditUnlessEtcdFails();
                case SUPERSEDED -> {
                    wasSuperseded = true;
                    report(new GuardSignal.AuditEnded());
                }
                case STAMPING -> stamp();
                case REEXAMINING -> examine();
            }
            if (isWarned && gate.isOpen() && !hasAccepted) {
                throw new Violation("a store that is shown to have gone back is closed", proof().toString());
            }
        }

        private void examineUnlessEtcdFails() {
            if (failingReadings > 0) {
                failingReadings--;
                report(new GuardSignal.EtcdFailed());
            } else {
                examine();
            }
        }

        private void examine() {
            examined = proof();
            StoreVerdict verdict = shown(StoreVerdict.of(partition, ADDRESS, examined, known));
            hasAborted = false;
            wasSuperseded = false;
            report(new GuardSignal.Examined(examined, verdict));
            isWarned |= examined.epoch() < CONFIRMED_EPOCH;
            hasAccepted = gate.isOpen() && !verdict.needsAudit();
            if (hasAccepted) {
                store.requireNoSecondHome();
            } else if (gate.isOpen() && !gate.admitted().orElseThrow().server().equals(examined.server())) {
                throw new Violation("only the server that was admitted is served during an audit", gate.toString());
            }
        }

        private StoreVerdict shown(StoreVerdict verdict) {
            if (wasSuperseded && world.has(Bug.SUPERSEDED_AUDIT_ACCEPTS_STORE)) {
                return StoreVerdict.CURRENT;
            }
            return verdict == StoreVerdict.BEHIND && world.has(Bug.AUDIT_SERVES_OLDER_STAMP)
                    ? StoreVerdict.RESTARTED
                    : verdict;
        }

        private void auditUnlessEtcdFails() {
            if (world.dice.chance(0.05)) {
                failingReadings = world.dice.between(0, 3);
                report(new GuardSignal.Begin());
            } else if (!hasAborted) {
                store.abortUndecided();
                hasAborted = true;
                auditsSinceStamp = admission.mayOpenEarly(state, gate);
            } else if (shouldContinue() && !correctSome()) {
                endPart();
            }
        }

        private boolean shouldContinue() {
            report(new GuardSignal.Proved(proof()));
            boolean continues = state.phase() == GuardState.Phase.AUDITING;
            isWarned |= continues && isRollbackNoted && gate.isOpen();
            if (admission.watchesForRollback(state, gate) && readNote()) {
                report(new GuardSignal.RollbackFound());
            }
            return continues;
        }

        private boolean readNote() {
            return isRollbackNoted && !world.has(Bug.AUDIT_IGNORES_NOTED_SETBACK);
        }

        private boolean correctSome() {
            if (!store.correctSome()) {
                return false;
            }
            isRollbackNoted = true;
            isWarned = true;
            if (!world.has(Bug.AUDIT_SERVES_AFTER_FINDING)) {
                report(new GuardSignal.RollbackFound());
            }
            return true;
        }

        private void endPart() {
            if (!auditsSinceStamp) {
                isRollbackNoted |= examined.epoch() < CONFIRMED_EPOCH;
                report(new GuardSignal.AuditEnded());
                return;
            }
            auditsSinceStamp = false;
            report(new GuardSignal.AuditedSinceStamp(readNote()));
            if (gate.isOpen()) {
                isWarned |= isRollbackNoted;
                store.requireNoSecondHome();
            }
        }

        /** A store takes a stamp only for its own incarnation. */
        private void stamp() {
            if (examined.server().equals(proof().server())) {
                stamp = new StoreStamp(DEPLOYMENT, known.issued(), Instant.EPOCH, proof().server());
            }
            report(new GuardSignal.Stamped());
        }

        private void report(GuardSignal signal) {
            StoreAdmission.Step step = admission.step(state, signal, shownGate());
            state = step.next();
            if (step.change() instanceof GateChange.Admit admit) {
                gate = gate.admitting(admit.proof(), admit.changesBefore());
            } else if (step.change() instanceof GateChange.CloseForAudit) {
                gate = gate.closedForAudit();
            } else if (step.change() instanceof GateChange.Refuse) {
                gate = gate.refusing();
            }
        }

        private GateState shownGate() {
            return world.has(Bug.AUDIT_SERVES_OTHER_SERVER) && gate.isOpen()
                    ? gate.admitting(examined, gate.changes())
                    : gate;
        }
    }
}
