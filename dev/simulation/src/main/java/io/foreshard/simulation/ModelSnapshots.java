package io.foreshard.simulation;

import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.recovery.SnapshotHead;
import io.foreshard.core.recovery.SnapshotReceipt;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Policies and key rules keep changing while several processes copy them into a store, the store is restored and audited, and a sidecar without etcd goes by
 * its snapshot. Every call to a server is one step, and any process may stall between two steps. Mutable; belongs to one thread.
 */
final class ModelSnapshots {

    private static final int STEPS = 1_500;
    private static final int WRITERS = 2;
    private static final long LOAN_STEPS = 60;
    private static final PartitionId PARTITION = new PartitionId("store");
    private static final List<KeyRules> KEY_RULES =
            List.of(KeyRules.NONE, new KeyRules(List.of(KeyRule.parse("sess:{customer}"))));
    private static final List<String> FINGERPRINTS =
            KEY_RULES.stream().map(KeyRules::fingerprint).toList();

    private final World world;
    private final Dice dice;
    private long now;

    private Registered registered = new Registered(1, 0);
    private Optional<SnapshotReceipt> receipt = Optional.empty();
    private long revisionInForce;

    private int incarnation;
    private String stampedServer = server();
    private Slot slot = new Slot(Optional.empty(), 0);
    private Slot backup = slot;

    /** What etcd holds. The policies of a revision are represented by its number. */
    private record Registered(long revision, int ruleChanges) {

        String fingerprint() {
            return FINGERPRINTS.get(ruleChanges % 2);
        }

        KeyRules keyRules() {
            return KEY_RULES.get(ruleChanges % 2);
        }
    }

    private record Slot(Optional<SnapshotHead> head, long lentUntil) {}

    /** @param dice are not those of the world, so that the rest of the seed stays the same */
    ModelSnapshots(World world, Dice dice) {
        this.world = world;
        this.dice = dice;
    }

    void run() {
        Borrower sidecar = new Borrower();
        List<Stepper> processes = new ArrayList<>(List.of(sidecar));
        IntStream.range(0, WRITERS).forEach(i -> processes.add(new Copier()));
        for (now = 0; now < STEPS; now++) {
            disturb();
            dice.pick(processes).step();
            if (receipt.filter(held -> held.holdsBack(registered.revision())).isEmpty()
                    || world.has(Bug.IN_FORCE_IGNORES_STORES)) {
                revisionInForce = registered.revision();
            }
            sidecar.requireCurrent();
        }
    }

    private void disturb() {
        if (dice.chance(0.012)) {
            registered = dice.chance(0.7)
                    ? new Registered(registered.revision() + 1, registered.ruleChanges())
                    : new Registered(registered.revision(), registered.ruleChanges() + 1);
            log(() -> "etcd has " + registered);
        } else if (dice.chance(0.005)) {
            backup = slot;
        } else if (dice.chance(0.003)) {
            slot = backup;
            incarnation++;
            log(() -> "the store is restored to " + slot);
        } else if (dice.chance(0.1)) {
            stampedServer = server();
        }
    }

    private String server() {
        return incarnation + " database";
    }

    private StoreProof proof() {
        StoreStamp stamp = new StoreStamp("model", 1, Instant.EPOCH, stampedServer);
        return new StoreProof(Optional.of(PARTITION), "database", Integer.toString(incarnation), Optional.of(stamp));
    }

    private void lend() {
        slot = new Slot(slot.head(), now + LOAN_STEPS);
    }

    private void log(Supplier<String> line) {
        world.log(() -> "snapshots, step " + now + ": " + line.get());
    }

    /** A process that begins again unless a step names the next one. */
    private abstract class Stepper {

        private Runnable next = this::begin;
        private long asleepUntil;

        abstract void begin();

        final void then(Runnable step) {
            next = step;
        }

        final void sleepUntil(long time) {
            asleepUntil = Math.max(asleepUntil, time);
        }

        final void step() {
            if (now >= asleepUntil) {
                Runnable present = next;
                next = this::begin;
                present.run();
                if (dice.chance(0.05)) {
                    sleepUntil(now + dice.between(0, 3 * LOAN_STEPS));
                }
            }
        }
    }

    private final class Borrower extends Stepper {

        private Optional<SnapshotHead> obeyed = Optional.empty();
        private long validUntil;

        @Override
        void begin() {
            read(unused -> then(this::borrow));
        }

        private void borrow() {
            long end = now + LOAN_STEPS;
            lend();
            then(() -> read(head -> {
                obeyed = Optional.of(head);
                validUntil = world.has(Bug.LOAN_NEVER_ENDS) ? Long.MAX_VALUE : end;
                log(() -> "the sidecar goes by " + head + " until " + end);
            }));
        }

        private void read(Consumer<SnapshotHead> usable) {
            slot.head()
                    .ifPresent(head -> then(() -> {
                        String server = world.has(Bug.RESTORED_SNAPSHOT_USED) ? server() : head.server();
                        var judged = new SnapshotHead(head.serial(), server, head.policies(), head.keyRules());
                        if (judged.objection(PARTITION, proof()).isEmpty()) {
                            usable.accept(head);
                        }
                    }));
        }

        void requireCurrent() {
            obeyed.filter(head -> now < validUntil).ifPresent(head -> {
                if (Long.parseLong(head.policies()) < revisionInForce) {
                    throw new Violation(
                            "every sidecar obeys a policy that is in force", head + " at revision " + revisionInForce);
                }
                if (!head.keyRules().equals(registered.fingerprint()) && areKeyRulesInUse()) {
                    throw new Violation("no two sidecars serve with different key rules", head + " with " + receipt);
                }
            });
        }

        private boolean areKeyRulesInUse() {
            return receipt.filter(held -> held.holdsBack(registered.keyRules())).isEmpty()
                    || world.has(Bug.KEY_RULES_IGNORE_STORES);
        }
    }

    /** Takes the steps of the shipped writer of snapshots. */
    private final class Copier extends Stepper {

        private String seenServer = "";
        private Optional<SnapshotReceipt> seenReceipt = Optional.empty();
        private Optional<SnapshotHead> seenHead = Optional.empty();
        private boolean hadSnapshot;
        private Registered copied = registered;

        @Override
        void begin() {
            seenServer = server();
            seenReceipt = receipt;
            then(() -> {
                seenHead = slot.head();
                then(this::readEtcd);
            });
        }

        private void readEtcd() {
            copied = registered;
            then(() -> {
                seenReceipt = world.has(Bug.RECEIPT_READ_BEFORE_POLICIES) ? seenReceipt : receipt;
                hadSnapshot = seenReceipt.isPresent() || seenHead.isPresent();
                then(this::announce);
            });
        }

        private SnapshotReceipt earned() {
            return new SnapshotReceipt(PARTITION, copied.revision(), Optional.of(copied.fingerprint()));
        }

        private void announce() {
            SnapshotReceipt meanwhile = earned().beforeWrite(seenReceipt, seenHead);
            long serial = seenHead.map(SnapshotHead::serial).orElse(0L) + 1;
            var next = new SnapshotHead(serial, seenServer, Long.toString(copied.revision()), copied.fingerprint());
            boolean isCurrent = seenHead.filter(next::saysTheSameAs).isPresent()
                    && meanwhile.keyRules().isPresent();
            boolean isAnnounced = isCurrent && seenReceipt.equals(Optional.of(meanwhile));
            if (isAnnounced || world.has(Bug.SNAPSHOT_WRITTEN_UNANNOUNCED) || sign(meanwhile)) {
                then(() -> {
                    if ((isCurrent || replace(next)) && !seenReceipt.equals(Optional.of(earned()))) {
                        then(this::awaitLoan);
                    }
                });
            }
        }

        private boolean replace(SnapshotHead next) {
            boolean isAsSeen = slot.head().equals(seenHead) || world.has(Bug.SNAPSHOT_REPLACED_UNCOMPARED);
            if (!isAsSeen || !seenServer.equals(server())) {
                return false;
            }
            if (seenHead.filter(head -> head.server().equals(seenServer)).isEmpty()
                    && hadSnapshot
                    && !world.has(Bug.RESTORE_FORGETS_LOAN)) {
                lend();
            }
            slot = new Slot(Optional.of(next), slot.lentUntil());
            log(() -> "the store has " + slot);
            return true;
        }

        private void awaitLoan() {
            if (!seenServer.equals(server()) && !world.has(Bug.RESTORE_FORGETS_LOAN)) {
                return;
            }
            if (!world.has(Bug.LOAN_NOT_AWAITED)) {
                sleepUntil(slot.lentUntil());
            }
            then(() -> sign(earned()));
        }

        private boolean sign(SnapshotReceipt next) {
            if (!copied.equals(registered)) {
                return false;
            }
            receipt = Optional.of(next);
            seenReceipt = receipt;
            log(() -> "etcd has " + next);
            return true;
        }
    }
}
