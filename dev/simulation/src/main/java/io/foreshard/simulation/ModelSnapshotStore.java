package io.foreshard.simulation;

import static io.foreshard.simulation.ModelPolicyServers.STEP;

import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.policy.SnapshotEffect;
import io.foreshard.core.policy.SnapshotSignal;
import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import java.time.Instant;
import java.util.Optional;

/** The stamp, the snapshot and the read lease of one store. The store can be restored or emptied, and may begin read-only. Mutable; belongs to one thread. */
final class ModelSnapshotStore {

    static final PartitionId PARTITION = new PartitionId("store");

    private static final String DATABASE = "database";
    private static final Slot EMPTY = new Slot(Optional.empty(), PolicyVersions.NONE, 0);

    private final ModelPolicyServers servers;
    private int incarnation;
    private String stampedServer = server();
    private boolean isInitialized = true;
    private boolean isReadOnly;
    private Slot slot = EMPTY;
    private Slot backup = EMPTY;

    private record Slot(Optional<PolicySnapshotHead> head, PolicyVersions body, long lentUntil) {}

    ModelSnapshotStore(ModelPolicyServers servers) {
        this.servers = servers;
        this.isReadOnly = servers.dice.chance(0.2);
    }

    void disturb() {
        Dice dice = servers.dice;
        if (isReadOnly) {
            isReadOnly = !dice.chance(0.01);
        } else if (!isInitialized) {
            isInitialized = dice.chance(0.02);
        } else if (dice.chance(0.003)) {
            backup = slot;
        } else if (dice.chance(0.0012)) {
            isInitialized = dice.chance(0.8);
            slot = isInitialized ? backup : EMPTY;
            incarnation++;
            servers.log(() -> "the store restarts with " + slot.head());
        } else if (dice.chance(0.1)) {
            stampedServer = server();
        }
    }

    /** Returns whether the store has never been able to take a write. */
    boolean isReadOnly() {
        return isReadOnly;
    }

    String server() {
        return incarnation + " " + DATABASE;
    }

    StoreProof proof() {
        StoreStamp stamp = new StoreStamp("model", 1, Instant.EPOCH, stampedServer);
        return new StoreProof(
                Optional.of(PARTITION).filter(any -> isInitialized),
                DATABASE,
                Integer.toString(incarnation),
                Optional.of(stamp).filter(any -> isInitialized));
    }

    Optional<PolicySnapshotHead> head() {
        return slot.head();
    }

    PolicyVersions body() {
        return slot.body();
    }

    /** Performs an effect that needs only the store, and returns empty if the call fails. */
    Optional<SnapshotSignal> perform(SnapshotEffect effect) {
        if (effect instanceof SnapshotEffect.Prove) {
            return Optional.of(new SnapshotSignal.Proved(proof()));
        }
        if (effect instanceof SnapshotEffect.ReadHead) {
            return Optional.of(new SnapshotSignal.HeadRead(slot.head()));
        }
        if (effect instanceof SnapshotEffect.ReadRemainingLease) {
            long remaining = Math.max(0, slot.lentUntil() - servers.now);
            return Optional.of(new SnapshotSignal.RemainingLeaseRead(STEP.multipliedBy(remaining)));
        }
        if (isReadOnly) {
            return Optional.empty();
        }
        long until =
                servers.now + ((SnapshotEffect.ExtendLease) effect).period().dividedBy(STEP);
        slot = new Slot(slot.head(), slot.body(), Math.max(slot.lentUntil(), until));
        return Optional.of(new SnapshotSignal.Done());
    }

    /** Returns empty if the call fails. */
    Optional<SnapshotSignal> replace(SnapshotEffect.Replace replace, PolicyVersions body) {
        if (isReadOnly) {
            return Optional.empty();
        }
        boolean isAsSeen =
                slot.head().equals(replace.seen()) && replace.next().server().equals(server());
        if (isAsSeen) {
            slot = new Slot(Optional.of(replace.next()), body, slot.lentUntil());
            servers.log(() -> "the store has " + replace.next());
        }
        return Optional.of(SnapshotSignal.doneIf(isAsSeen));
    }
}
