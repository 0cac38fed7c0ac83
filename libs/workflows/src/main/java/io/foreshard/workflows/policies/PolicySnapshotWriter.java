package io.foreshard.workflows.policies;

import com.google.common.base.Suppliers;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.controls.SnapshotAcks;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.SnapshotEffect;
import io.foreshard.core.policy.SnapshotProtocol;
import io.foreshard.core.policy.SnapshotSignal;
import io.foreshard.core.policy.SnapshotUpdate;
import io.foreshard.core.policy.SnapshotUpdate.Phase;
import io.foreshard.core.policy.StoredPolicies;
import io.foreshard.core.recovery.SnapshotAck;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.workflows.recovery.Examination;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the policies and key rules from etcd into the stores, by performing the effects of the {@link SnapshotProtocol}. Any number of processes may do this at
 * once. Thread-safe; calls block.
 */
public final class PolicySnapshotWriter {

    private final EtcdClient etcd;
    private final Map<PartitionId, PartitionConfiguration> partitions;
    private final PolicyRegister register;
    private final SnapshotAcks acks;
    private volatile Encoded latest = Encoded.of(StoredPolicies.NOTHING);

    /** Says what becomes of a store without a snapshot. Only a sidecar of its region creates one, since changes have to wait for that store from then on. */
    public enum IfAbsent {
        CREATE,
        SKIP
    }

    private record Encoded(StoredPolicies stored, Supplier<SnapshotBody> body) {
        static Encoded of(StoredPolicies stored) {
            return new Encoded(stored, Suppliers.memoize(() -> SnapshotBody.of(stored.versions())));
        }
    }

    public PolicySnapshotWriter(EtcdClient etcd, ForeshardConfiguration configuration) {
        this.etcd = etcd;
        this.partitions = configuration.partitions();
        this.register = new PolicyRegister(etcd);
        this.acks = new SnapshotAcks(etcd);
    }

    /** Takes what this process has read anyway, which saves reading all policies again. */
    void offer(StoredPolicies stored) {
        if (!stored.equals(latest.stored())) {
            latest = Encoded.of(stored);
        }
    }

    /** Returns the acknowledgements that hold a change back. A partition that was removed or given up as lost does not count. */
    public List<SnapshotAck> behind(Predicate<SnapshotAck> holdsBack) {
        List<SnapshotAck> behind = acks.all().stream()
                .filter(ack -> partitions.containsKey(ack.partition()))
                .filter(holdsBack)
                .toList();
        Set<PartitionId> lost = behind.isEmpty()
                ? Set.of()
                : new StoreRegister(etcd).read().known().lost();
        return behind.stream().filter(ack -> !lost.contains(ack.partition())).toList();
    }

    /**
     * Brings a store and its acknowledgement up to date, and writes nothing if they are. After a change, it waits for the end of the {@link PolicySnapshotLease}.
     *
     * @return false if it has to be repeated, because something has changed meanwhile or etcd does not have all policies yet
     * @throws StoreException if the store fails, or is not the one of its partition
     */
    public boolean update(AsyncPartitionStore store, IfAbsent ifAbsent) throws InterruptedException {
        Pass pass = new Pass(store);
        SnapshotUpdate update = SnapshotProtocol.begin(store.id(), ifAbsent == IfAbsent.CREATE);
        for (var effect = update.effect(); effect.isPresent(); effect = update.effect()) {
            update = SnapshotProtocol.step(update, pass.perform(effect.get()));
        }
        if (update.phase() == Phase.REFUSED) {
            Objects.requireNonNull(pass.examination).requireUsable();
        }
        if (update.phase() == Phase.UNABLE_TO_KEEP) {
            throw new StoreException(
                    StoreException.Code.BROKEN,
                    "partition " + store.id() + " has had a snapshot, and is now empty or hides INFO",
                    null);
        }
        return update.phase() == Phase.DONE;
    }

    private Encoded readPolicies() {
        Encoded policies = latest;
        if (policies.stored().revision() != register.revision()) {
            policies = Encoded.of(register.read());
            latest = policies;
        }
        return policies;
    }

    /** Performs the effects of one update, and keeps the parts of the answers that the protocol does not need. Belongs to one thread. */
    private final class Pass {
        private final AsyncPartitionStore store;
        private @Nullable Examination examination;
        private @Nullable SnapshotBody body;

        Pass(AsyncPartitionStore store) {
            this.store = store;
        }

        SnapshotSignal perform(SnapshotEffect effect) throws InterruptedException {
            if (effect instanceof SnapshotEffect.Examine) {
                examination = Examination.of(etcd, Objects.requireNonNull(partitions.get(store.id())), store);
                return new SnapshotSignal.Examined(examination.proof(), examination.verdict());
            }
            if (effect instanceof SnapshotEffect.ReadPolicies) {
                Encoded policies = readPolicies();
                body = policies.body().get();
                return new SnapshotSignal.PoliciesRead(policies.stored(), body.digest());
            }
            if (effect instanceof SnapshotEffect.ReadKeyRules) {
                KeyRuleRegister.Registered rules = new KeyRuleRegister(etcd).read();
                return new SnapshotSignal.KeyRulesRead(rules.layout().fingerprint(rules.rules()), rules.revision());
            }
            if (effect instanceof SnapshotEffect.ReadAck) {
                return new SnapshotSignal.AckRead(acks.of(store.id()));
            }
            if (effect instanceof SnapshotEffect.Acknowledge acknowledge) {
                return SnapshotSignal.doneIf(acks.acknowledge(
                        acknowledge.ack(), acknowledge.policyRevision(), acknowledge.keyRuleRevision()));
            }
            if (effect instanceof SnapshotEffect.Replace replace) {
                Bytes bytes = Objects.requireNonNull(body).bytes();
                return SnapshotSignal.doneIf(store.stamps().snapshot().replace(replace.seen(), replace.next(), bytes));
            }
            if (effect instanceof SnapshotEffect.Wait wait) {
                TimeUnit.MILLISECONDS.sleep(wait.period().toMillis());
                return new SnapshotSignal.Done();
            }
            return SnapshotCalls.perform(effect, store.stamps());
        }
    }
}
