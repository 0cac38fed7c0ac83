package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.RunningAudit;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Several processes audit one restored store, with their steps in any order. Some serve it already, some are of an earlier release, and the store may be
 * restored once more meanwhile. Mutable; belongs to one thread.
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
    private boolean isSetbackNoted;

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
        restore();
        List<AuditingProcess> auditing = new ArrayList<>();
        while (auditing.size() < PROCESSES) {
            auditing.add(new AuditingProcess());
        }
        for (int step = 0; !auditing.isEmpty(); step++) {
            if (step == MAX_STEPS) {
                throw new Violation("audits and repairs end", proof().toString());
            }
            if (incarnation == 1 && world.dice.chance(0.05)) {
                restore();
            }
            world.dice.pick(auditing).step();
            pace.pick(lookUps).step();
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

    private final class AuditingProcess {

        /** An earlier release closes the store, and always completes its audit. */
        private final boolean isEarlierRelease = world.dice.chance(0.2);

        private final StoreProof admitted = proof();
        private boolean isServing = !isEarlierRelease && world.dice.chance(0.5);
        private boolean hasAccepted;
        private @Nullable RunningAudit audit;

        void step() {
            RunningAudit running = audit;
            if (running == null) {
                examine();
            } else if (isEarlierRelease || !running.isSupersededBy(proof())) {
                proceed(running);
            } else if (world.has(Bug.SUPERSEDED_AUDIT_ACCEPTS_STORE)) {
                accept();
            } else {
                examine();
            }
            boolean isSuspect = isSetbackNoted || stamp.epoch() < CONFIRMED_EPOCH || incarnation > 1;
            if (isServing && !hasAccepted && audit != null && isSuspect) {
                throw new Violation("a store that is shown to have gone back is closed", proof().toString());
            }
        }

        private void examine() {
            StoreVerdict verdict = StoreVerdict.of(partition, ADDRESS, proof(), known);
            if (!verdict.needsAudit()) {
                accept();
                return;
            }
            var begun = new RunningAudit(
                    proof(), world.has(Bug.AUDIT_SERVES_OLDER_STAMP) ? StoreVerdict.RESTARTED : verdict);
            follow(begun);
            readNote(begun);
            store.abortUndecided();
        }

        private void proceed(RunningAudit running) {
            readNote(running);
            if (!store.correctSome()) {
                complete(running);
                return;
            }
            isSetbackNoted = true;
            if (!world.has(Bug.AUDIT_SERVES_AFTER_FINDING)) {
                follow(running.afterSetback());
            }
        }

        private void readNote(RunningAudit running) {
            if (isSetbackNoted && !world.has(Bug.AUDIT_IGNORES_NOTED_SETBACK)) {
                follow(running.afterSetback());
            }
        }

        private void follow(RunningAudit next) {
            audit = next;
            isServing &= next.allowsServing(world.has(Bug.AUDIT_SERVES_OTHER_SERVER) ? next.proof() : admitted);
        }

        /** A store takes a stamp only for its own incarnation. */
        private void complete(RunningAudit running) {
            if (running.proof().server().equals(proof().server())) {
                stamp = new StoreStamp(DEPLOYMENT, known.issued(), Instant.EPOCH, proof().server());
            }
            audit = null;
        }

        private void accept() {
            hasAccepted = true;
            store.requireNoSecondHome();
        }
    }
}
