package io.foreshard.workflows.policies;

import com.google.common.base.Suppliers;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.controls.PolicyRegister.Stored;
import io.foreshard.controlplane.controls.SnapshotReceipts;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.SnapshotHead;
import io.foreshard.core.recovery.SnapshotReceipt;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.Stamps;
import io.foreshard.workflows.recovery.Examination;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Copies the policies and key rules from etcd into the stores. It reads a store before etcd, and replaces only what it has read, so any number of processes may
 * do this at once without putting an older snapshot back. Thread-safe; calls block.
 *
 * <p>etcd gets the receipt for a store before the store gets its first snapshot, so no change overlooks a snapshot. etcd knows nothing of a sidecar that has
 * started without it, so that sidecar records a {@link SnapshotLoan} in the store with each reading, and a change waits for its end. A store that has restarted
 * may have forgotten a loan, so this class assumes one.
 */
public final class SnapshotWriter {

    private final EtcdClient etcd;
    private final Map<PartitionId, PartitionConfiguration> partitions;
    private final PolicyRegister register;
    private final SnapshotReceipts receipts;
    private volatile Encoded latest = Encoded.of(Stored.NOTHING);

    /** Says what becomes of a store without a snapshot. Only a sidecar of its region creates one, since changes have to wait for that store from then on. */
    public enum IfAbsent {
        CREATE,
        SKIP
    }

    private record Encoded(Stored stored, Supplier<SnapshotBody> body) {
        static Encoded of(Stored stored) {
            return new Encoded(stored, Suppliers.memoize(() -> SnapshotBody.of(stored.versions())));
        }
    }

    /** Holds what a store had before etcd was read. */
    private record Seen(PartitionId partition, String server, Optional<SnapshotHead> head) {
        /** A backup or a standby lacks the latest loan, on which a sidecar may still rely. */
        boolean mayHaveForgottenLoan(Optional<SnapshotReceipt> recorded) {
            return head.map(held -> !held.server().equals(server)).orElse(recorded.isPresent());
        }

        /** An etcd that has lost the key rules does not lift them. */
        SnapshotHead nextHead(SnapshotBody body, KeyRuleRegister.Registered rules) {
            String keyRules = head.filter(held -> rules.revision() == 0)
                    .map(SnapshotHead::keyRules)
                    .orElse(rules.rules().fingerprint());
            return new SnapshotHead(head.map(SnapshotHead::serial).orElse(0L) + 1, server, body.digest(), keyRules);
        }
    }

    public SnapshotWriter(EtcdClient etcd, ForeshardConfiguration configuration) {
        this.etcd = etcd;
        this.partitions = configuration.partitions();
        this.register = new PolicyRegister(etcd);
        this.receipts = new SnapshotReceipts(etcd);
    }

    /** Takes what this process has read anyway, which saves reading all policies again. */
    void offer(Stored stored) {
        if (!stored.equals(latest.stored())) {
            latest = Encoded.of(stored);
        }
    }

    /** Returns the receipts that hold a change back. A partition that was removed or given up as lost does not count. */
    public List<SnapshotReceipt> behind(Predicate<SnapshotReceipt> holdsBack) {
        List<SnapshotReceipt> behind = receipts.all().stream()
                .filter(receipt -> partitions.containsKey(receipt.partition()))
                .filter(holdsBack)
                .toList();
        Set<PartitionId> lost = behind.isEmpty()
                ? Set.of()
                : new StoreRegister(etcd).read().known().lost();
        return behind.stream()
                .filter(receipt -> !lost.contains(receipt.partition()))
                .toList();
    }

    /**
     * Brings a store and its receipt up to date, and writes nothing if they are. After a change, it waits for the end of the {@link SnapshotLoan}.
     *
     * @return false if it has to be repeated, because something has changed meanwhile or etcd does not have all policies yet
     * @throws StoreException if the store fails, or is not the one of its partition
     */
    public boolean update(AsyncPartitionStore store, IfAbsent ifAbsent) throws InterruptedException {
        Examination examination = Examination.of(etcd, Objects.requireNonNull(partitions.get(store.id())), store);
        if (!SnapshotHead.canBeKeptBy(examination.proof())) {
            requireNoReceipt(store.id());
            return true;
        }
        Optional<SnapshotHead> head = store.stamps().snapshot().head();
        if (head.isEmpty()
                && ifAbsent == IfAbsent.SKIP
                && receipts.of(store.id()).isEmpty()) {
            return true;
        }
        examination.requireUsable();
        Encoded policies = readPolicies();
        return hasAllPolicies(policies.stored())
                && copy(
                        policies,
                        store.stamps(),
                        new Seen(store.id(), examination.proof().server(), head));
    }

    private void requireNoReceipt(PartitionId partition) {
        if (receipts.of(partition).isPresent()) {
            throw new StoreException(
                    StoreException.Code.BROKEN,
                    "partition " + partition + " has had a snapshot, and is now empty or hides INFO",
                    null);
        }
    }

    private Encoded readPolicies() {
        Encoded policies = latest;
        if (policies.stored().revision() != register.revision()) {
            policies = Encoded.of(register.read());
            latest = policies;
        }
        return policies;
    }

    private static boolean hasAllPolicies(Stored stored) {
        return stored.complete() && stored.versions().unknownOf(stored.names()).isEmpty();
    }

    /** The receipt is read last, so that it shows every writer of earlier policies or key rules. */
    private boolean copy(Encoded policies, Stamps store, Seen seen) throws InterruptedException {
        KeyRuleRegister.Registered rules = new KeyRuleRegister(etcd).read();
        Optional<SnapshotReceipt> recorded = receipts.of(seen.partition());
        long revision = policies.stored().revision();
        SnapshotHead next = seen.nextHead(policies.body().get(), rules);
        SnapshotReceipt earned = new SnapshotReceipt(seen.partition(), revision, Optional.of(next.keyRules()));
        SnapshotReceipt meanwhile = earned.beforeWrite(recorded, seen.head());
        // Key rules can change back, so a write of the others may still be on its way. A new serial makes it fail.
        boolean isCurrent = seen.head().filter(next::saysTheSameAs).isPresent()
                && meanwhile.keyRules().isPresent();
        boolean isRecorded = isCurrent && recorded.equals(Optional.of(meanwhile));
        if (recorded.isEmpty()) {
            store.snapshot()
                    .lend(Duration.ZERO); // A read-only store fails here, and gets no receipt that it cannot earn.
        }
        if (!isRecorded && !receipts.sign(meanwhile, revision, rules.revision())) {
            return false;
        }
        if (seen.mayHaveForgottenLoan(recorded)) {
            store.snapshot().lend(SnapshotLoan.PERIOD);
        }
        if (!isCurrent
                && !store.snapshot()
                        .replace(seen.head(), next, policies.body().get().bytes())) {
            return false;
        }
        return meanwhile.equals(earned)
                || (awaitLoan(store, seen) && receipts.sign(earned, revision, rules.revision()));
    }

    /** Returns false if another server has answered, which need not know the loan. */
    private static boolean awaitLoan(Stamps store, Seen seen) throws InterruptedException {
        Duration remaining = store.snapshot().remainingLoan();
        if (!store.prove().server().equals(seen.server())) {
            return false;
        }
        TimeUnit.MILLISECONDS.sleep(Math.min(remaining.toMillis(), SnapshotLoan.PERIOD.toMillis()));
        return true;
    }
}
