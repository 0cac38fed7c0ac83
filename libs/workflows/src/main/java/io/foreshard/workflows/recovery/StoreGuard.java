package io.foreshard.workflows.recovery;

import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.Trust;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.StoreGate;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A service's connection to one store, and the task that decides whether the service may use it. Thread-safe. */
public final class StoreGuard implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StoreGuard.class);

    /** A new connection causes a look immediately. This interval is for a store that goes back while its connections stay open. */
    private static final Duration LOOK_EVERY = Duration.ofSeconds(3);

    private static final Backoff RETRIES = Backoff.doubling(Duration.ofMillis(100), Duration.ofSeconds(1));

    /** After this many failed readings in a row, the process goes by what it has seen itself. */
    private static final int PATIENCE_WITH_ETCD = 2;

    private final PartitionConfiguration partition;
    private final EtcdClient etcd;
    private final StoreGate gate;
    private final AsyncPartitionStore store;
    private volatile @Nullable RunningTask task;
    private volatile @Nullable Trust trust;
    private volatile int etcdFailures;

    /** Asks nothing yet. */
    public StoreGuard(PartitionConfiguration partition, PartitionOptions options, EtcdClient etcd) {
        this.partition = partition;
        this.etcd = etcd;
        this.gate = new StoreGate(options, this::wake);
        this.store = PartitionStores.open(options, gate);
    }

    /** Its calls fail while the store is in doubt. */
    public AsyncPartitionStore store() {
        return store;
    }

    PartitionConfiguration partition() {
        return partition;
    }

    public void start(Supervisor supervisor) {
        task = supervisor.start(Task.every("store-guard-" + store.id(), LOOK_EVERY, this::runRound)
                .backingOff(RETRIES)
                .failureMeans("partition '" + store.id() + "' is not used at present"));
    }

    private void wake() {
        Optional.ofNullable(task).ifPresent(RunningTask::wake);
    }

    /** Other tasks report an outage. This one fails only while it keeps the store closed. */
    private void runRound() {
        try {
            look();
        } catch (StoreException | ControlPlaneException e) {
            if (gate.closed().isPresent()) {
                throw e;
            }
            LOG.debug("partition {} cannot be examined", store.id(), e);
        }
        gate.requireOpen();
    }

    /** Initializes the store. It is examined first unless etcd is away, because the store of another deployment must not get this one's rule. */
    public void initialize(DefaultRule rule) {
        if (trust == null && etcdFailures == 0) {
            look();
        }
        store.initialize(rule);
    }

    private synchronized void look() {
        gate.examine(() -> {
            long changes = gate.changes();
            Examination examination;
            try {
                examination = Examination.of(etcd, partition, store);
            } catch (ControlPlaneException e) {
                LOG.debug("partition {} cannot be compared with etcd", store.id(), e);
                goWithoutEtcd(changes);
                return;
            }
            etcdFailures = 0;
            decide(examination.trust().needsAudit() ? audited(examination) : examination, changes);
        });
    }

    private Examination audited(Examination before) {
        trust = before.trust();
        gate.closeForAudit();
        long corrections = Auditor.fence(etcd, store, before);
        if (corrections > 0) {
            LOG.error(
                    "partition {} has gone back and has missed moves; {} of its records were corrected, and the customers in doubt are refused"
                            + " until 'foreshard reconcile --repair' is run",
                    store.id(),
                    corrections);
        }
        // Another process may have been faster, which the next examination shows.
        var unused = before.stamp(store, before.known(), Instant.now());
        return Examination.of(etcd, partition, store);
    }

    private void decide(Examination examination, long changes) {
        trust = examination.trust();
        if (!examination.trust().needsAudit()) {
            examination.refusal().ifPresentOrElse(gate::refuse, () -> gate.admit(examination.proof(), changes));
        }
    }

    /** A store that has restarted is served without its audit, unless it is older than this process has seen it. The audit follows when etcd is back. */
    private void goWithoutEtcd(long changes) {
        int failures = Math.min(PATIENCE_WITH_ETCD, etcdFailures + 1);
        etcdFailures = failures;
        boolean awaitsAudit =
                gate.closed().filter(closed -> !closed.needsOperator()).isPresent();
        if (awaitsAudit && failures == PATIENCE_WITH_ETCD && trust != Trust.BEHIND) {
            StoreProof proof = store.stamps().prove();
            if (gate.isPlausible(proof)) {
                LOG.warn("partition {} has restarted, and is used unchecked while etcd does not answer", store.id());
                gate.admit(proof, changes);
            }
        }
    }

    /** Returns whether the address in this process's configuration leads to somebody else's store. */
    public boolean isMisaddressed() {
        return trust == Trust.OTHER_PARTITION || trust == Trust.OTHER_DEPLOYMENT;
    }

    /** Returns why an application should not use the server that it has reached under this partition's address. Does not block. */
    public Optional<String> objectionTo(String incarnation) {
        Optional<String> closed = gate.closed().map(reason -> String.valueOf(reason.getMessage()));
        boolean isOther = gate.admitted()
                .filter(proof ->
                        proof.stamp().isPresent() && !proof.incarnation().equals(incarnation))
                .isPresent();
        if (closed.isPresent() || !isOther) {
            return closed;
        }
        wake();
        return Optional.of(
                "has restarted and is not examined yet, or the application has reached another database than the sidecar");
    }

    @Override
    public void close() {
        store.close();
    }
}
