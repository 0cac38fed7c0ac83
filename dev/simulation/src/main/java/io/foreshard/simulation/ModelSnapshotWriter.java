package io.foreshard.simulation;

import static io.foreshard.simulation.ModelSnapshotStore.PARTITION;

import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.policy.SnapshotEffect;
import io.foreshard.core.policy.SnapshotProtocol;
import io.foreshard.core.policy.SnapshotSignal;
import io.foreshard.core.policy.SnapshotUpdate;
import io.foreshard.core.policy.SnapshotUpdate.Phase;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.SnapshotAck;
import io.foreshard.core.recovery.StoreVerdict;
import java.time.Duration;
import java.util.Optional;

/** Performs the effects of the shipped {@link SnapshotProtocol} on the model servers, again and again. Mutable; belongs to one thread. */
final class ModelSnapshotWriter extends Stepper {

    private final World world;
    private final ModelSnapshotStore store;
    private final boolean mayCreate;
    private PolicyVersions body = PolicyVersions.NONE;
    private Optional<SnapshotAck> ackAtStart = Optional.empty();
    private long revisionAtStart;

    ModelSnapshotWriter(ModelPolicyServers servers, ModelSnapshotStore store, boolean mayCreate) {
        super(servers);
        this.world = servers.world;
        this.store = store;
        this.mayCreate = mayCreate;
    }

    @Override
    void begin() {
        ackAtStart = servers.storeAck;
        revisionAtStart = servers.stored.revision();
        proceed(SnapshotProtocol.begin(PARTITION, mayCreate));
    }

    private void proceed(SnapshotUpdate update) {
        SnapshotEffect effect = update.effect().orElseThrow();
        answerOfBug(update.phase(), effect)
                .or(() -> perform(effect))
                .map(signal -> SnapshotProtocol.step(update, signal))
                .ifPresent(next -> {
                    if (next.effect().isPresent()) {
                        then(() -> proceed(next));
                    } else if (next.phase() == Phase.DONE) {
                        requireAckCaughtUp();
                    }
                });
        if (store.isReadOnly() && servers.storeAck.isPresent()) {
            throw new Violation(
                    "a read-only store gets no receipt that it cannot earn",
                    servers.storeAck.get().toString());
        }
    }

    /** Otherwise a change would wait for this store, and no task would report a failure. */
    private void requireAckCaughtUp() {
        if (ackAtStart.isPresent() && servers.highestStoreAck < revisionAtStart) {
            throw new Violation(
                    "a store that is reported as up to date has confirmed the policies",
                    servers.storeAck + " at revision " + revisionAtStart + " with " + store.proof());
        }
    }

    /** Returns empty if the call fails. */
    private Optional<SnapshotSignal> perform(SnapshotEffect effect) {
        if (effect instanceof SnapshotEffect.Examine) {
            StoreVerdict verdict =
                    StoreVerdict.of(PARTITION, "address", store.proof(), KnownStores.NONE.issuing("model", 1));
            return Optional.of(new SnapshotSignal.Examined(store.proof(), verdict));
        }
        if (effect instanceof SnapshotEffect.ReadPolicies) {
            body = servers.stored.versions();
            // Each revision has other versions, so its number serves as their digest.
            return Optional.of(
                    new SnapshotSignal.PoliciesRead(servers.stored, Long.toString(servers.stored.revision())));
        }
        if (effect instanceof SnapshotEffect.ReadKeyRules) {
            return Optional.of(new SnapshotSignal.KeyRulesRead(servers.keyRuleFingerprint(), servers.keyRuleRevision));
        }
        if (effect instanceof SnapshotEffect.ReadAck) {
            return Optional.of(new SnapshotSignal.AckRead(servers.storeAck));
        }
        if (effect instanceof SnapshotEffect.Acknowledge acknowledge) {
            return Optional.of(servers.acknowledge(acknowledge));
        }
        if (effect instanceof SnapshotEffect.Replace replace) {
            return store.replace(replace, body);
        }
        if (effect instanceof SnapshotEffect.Wait wait) {
            sleep(wait.period().dividedBy(ModelPolicyServers.STEP));
            return Optional.of(new SnapshotSignal.Done());
        }
        return store.perform(effect);
    }

    /** Returns the answer that the planted bug gives in place of the servers, if it concerns this step. */
    private Optional<SnapshotSignal> answerOfBug(Phase phase, SnapshotEffect effect) {
        if (effect instanceof SnapshotEffect.Replace replace && world.has(Bug.SNAPSHOT_REPLACED_UNCOMPARED)) {
            return store.replace(new SnapshotEffect.Replace(store.head(), replace.next()), body);
        }
        return switch (phase) {
            case RULING_OUT_ACK -> under(Bug.EMPTIED_STORE_PASSES, new SnapshotSignal.AckRead(Optional.empty()));
            case READING_ACK -> under(Bug.RECEIPT_READ_BEFORE_POLICIES, new SnapshotSignal.AckRead(ackAtStart));
            case PROBING -> under(Bug.READ_ONLY_STORE_GETS_RECEIPT, new SnapshotSignal.Done());
            case ANNOUNCING -> under(Bug.SNAPSHOT_WRITTEN_UNANNOUNCED, new SnapshotSignal.Done());
            case ASSUMING_READ_LEASE -> under(Bug.RESTORE_FORGETS_LOAN, new SnapshotSignal.Done());
            case READING_REMAINING_LEASE ->
                under(Bug.LOAN_NOT_AWAITED, new SnapshotSignal.RemainingLeaseRead(Duration.ZERO));
            default -> Optional.empty();
        };
    }

    private Optional<SnapshotSignal> under(Bug bug, SnapshotSignal answer) {
        return world.has(bug) ? Optional.of(answer) : Optional.empty();
    }
}
