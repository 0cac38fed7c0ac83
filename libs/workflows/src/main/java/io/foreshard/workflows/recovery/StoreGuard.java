package io.foreshard.workflows.recovery;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Region;
import io.foreshard.core.access.HomeClaim;
import io.foreshard.core.recovery.RunningAudit;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreVerdict;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StoreGate;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A service's connection to one store, and the task that decides whether the service may use it. Thread-safe. */
public final class StoreGuard implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StoreGuard.class);

    /** A new connection causes a look immediately. This interval is for a store that goes back while its connections stay open. */
    static final Duration LOOK_EVERY = Duration.ofSeconds(3);

    private static final Backoff RETRIES = Backoff.doubling(Duration.ofMillis(100), Duration.ofSeconds(1));

    /** After this many failed readings in a row, the process goes by what it has seen itself. */
    private static final int MAX_FAILED_READINGS = 2;

    private static final String READ_ONLY =
            "has restarted and is read-only; even reads have to wait until it can take a new stamp, so make it writable";

    private final PartitionConfiguration partition;
    private final StoreGate gate;
    private final PartitionOptions options;
    private final StoreExaminer examiner;
    private final InstantSource clock;
    private volatile @Nullable RunningTask task;
    private volatile @Nullable StoreVerdict verdict;
    private volatile int etcdFailures;
    private volatile boolean servesDuringAudit;

    /** This outlasts an audit that fails, so that losing etcd again does not open the store. */
    private volatile boolean hasGoneBack;

    /** Asks nothing yet. */
    public StoreGuard(PartitionConfiguration partition, PartitionOptions options, EtcdClient etcd) {
        this(partition, options, gated -> new EtcdStoreExaminer(partition, gated, () -> etcd), InstantSource.system());
    }

    StoreGuard(
            PartitionConfiguration partition,
            PartitionOptions options,
            Function<PartitionOptions, StoreExaminer> examiner,
            InstantSource clock) {
        this.partition = partition;
        this.clock = clock;
        this.gate = new StoreGate(options, this::wake);
        this.options = options.withGate(gate);
        this.examiner = examiner.apply(this.options);
    }

    /** Guards a partition for a sidecar in this region. There may be many sidecars, so each keeps only one idle connection. */
    public static StoreGuard ofSidecar(
            ForeshardConfiguration configuration, PartitionConfiguration partition, Region from, EtcdClient etcd) {
        PartitionOptions options = ConfiguredPartitions.optionsUnverified(configuration, partition, from);
        return new StoreGuard(partition, options.withIdleConnections(PartitionOptions.IdleConnections.ONE), etcd);
    }

    /** Guards a partition as a service in this region reaches it. */
    public static StoreGuard of(
            ForeshardConfiguration configuration,
            PartitionConfiguration partition,
            Region from,
            PartitionOptions.Timeouts timeouts,
            EtcdClient etcd) {
        return new StoreGuard(
                partition,
                ConfiguredPartitions.optionsUnverified(configuration, partition, from)
                        .withTimeouts(timeouts),
                etcd);
    }

    /**
     * Keeps a store open during its audit if it was admitted without etcd, or has all moves since its stamp, until it is shown to have gone back. This is for a process that serves clients. One
     * that moves or deletes data on the word of a store has to wait for the audit.
     */
    public void serveDuringAudit() {
        servesDuringAudit = true;
    }

    /** Further pools that are opened with these share the gate of the {@link #store}. */
    public PartitionOptions options() {
        return options;
    }

    /** Its calls fail while the store is in doubt. */
    public AsyncPartitionStore store() {
        return examiner.store();
    }

    PartitionConfiguration partition() {
        return partition;
    }

    public void start(Supervisor supervisor) {
        task = supervisor.start(Task.every("store-guard-" + partition.id(), LOOK_EVERY, this::runRound)
                .backingOff(RETRIES)
                .failureMeans("partition '" + partition.id() + "' is not verified at present"));
    }

    private void wake() {
        Optional.ofNullable(task).ifPresent(RunningTask::wake);
    }

    /** Fails while the store is closed, and also while it cannot be examined, because nothing would then notice that it has gone back. */
    void runRound() {
        look();
        gate.requireOpen();
    }

    /** Initializes the store. It is examined first unless etcd is away, because the store of another deployment must not get this one's rule. */
    public void initialize(DefaultRule rule) {
        if (verdict == null && etcdFailures == 0) {
            try {
                look();
            } catch (ControlPlaneException e) {
                LOG.debug("partition {} is initialized without etcd; the guard's task reports that", partition.id(), e);
            }
        }
        store().initialize(rule);
    }

    private synchronized void look() {
        gate.examine(() -> {
            long changes = gate.changes();
            Examination examination;
            try {
                examination = examiner.examine();
            } catch (ControlPlaneException e) {
                goWithoutEtcd(changes);
                throw e;
            }
            etcdFailures = 0;
            decide(examination.trust().needsAudit() ? audited(examination, changes) : examination, changes);
        });
    }

    private Examination audited(Examination before, long changes) {
        verdict = before.trust();
        Audit audit = new Audit(new RunningAudit(before.proof(), before.trust()), changes);
        closeUnlessAllowed(audit.running);
        try {
            fence(before, audit);
            if (!audit.isSuperseded) {
                examiner.stamp(before, clock.instant());
            }
        } catch (StoreException e) {
            if (PostgresFailures.isReadOnly(e) && gate.closed().isPresent()) {
                gate.delay(READ_ONLY);
            }
            throw e;
        }
        // Another process may have been faster, which this examination shows.
        return examiner.examine();
    }

    private void closeUnlessAllowed(RunningAudit audit) {
        if (audit.trust() == StoreVerdict.BEHIND) {
            hasGoneBack = true;
        }
        boolean staysOpen = servesDuringAudit
                && gate.closed().isEmpty()
                && gate.admitted().filter(audit::allowsServing).isPresent();
        if (!staysOpen) {
            gate.closeForAudit();
        }
    }

    /** Watches what other processes find while this one audits. Belongs to the auditing thread. */
    private final class Audit implements AuditControl {
        private final RunningAudit running;
        private final long changesBefore;
        private boolean isSuperseded;

        Audit(RunningAudit running, long changesBefore) {
            this.running = running;
            this.changesBefore = changesBefore;
        }

        @Override
        public boolean shouldContinue() {
            isSuperseded = isSuperseded || running.isSupersededBy(examiner.prove());
            if (!isSuperseded && gate.closed().isEmpty() && examiner.isSetbackNoted()) {
                onSetback();
            }
            return !isSuperseded;
        }

        @Override
        public void onSetback() {
            closeUnlessAllowed(running.afterSetback());
        }

        @Override
        public boolean mayOpenEarly() {
            return servesDuringAudit
                    && !hasGoneBack
                    && !isSuperseded
                    && gate.closed().isPresent()
                    && gate.isPlausible(running.proof());
        }

        @Override
        public void onAuditedSinceStamp() {
            if (mayOpenEarly() && !examiner.isSetbackNoted()) {
                gate.admit(running.proof(), changesBefore);
            }
        }
    }

    private void fence(Examination before, AuditControl control) {
        long corrections = examiner.fence(before, control);
        if (corrections > 0) {
            LOG.error(
                    "partition {} has gone back and has missed moves; {} of its records were corrected, and the customers in doubt are refused"
                            + " until 'foreshard reconcile --repair' is run",
                    partition.id(),
                    corrections);
        }
    }

    private void decide(Examination examination, long changes) {
        verdict = examination.trust();
        if (examination.trust().needsAudit()) {
            closeUnlessAllowed(new RunningAudit(examination.proof(), examination.trust()));
        } else {
            hasGoneBack = false;
            examination.refusal().ifPresentOrElse(gate::refuse, () -> gate.admit(examination.proof(), changes));
        }
    }

    /** A store that has restarted is served without its audit, unless it is older than this process has seen it. The audit follows when etcd is back. */
    private void goWithoutEtcd(long changes) {
        int failures = Math.min(MAX_FAILED_READINGS, etcdFailures + 1);
        etcdFailures = failures;
        boolean awaitsAudit =
                gate.closed().filter(closed -> !closed.needsOperator()).isPresent();
        if (awaitsAudit && failures == MAX_FAILED_READINGS && !hasGoneBack) {
            StoreProof proof = examiner.prove();
            if (gate.isPlausible(proof)) {
                LOG.warn(
                        "partition {} has restarted, and is used unchecked while etcd does not answer", partition.id());
                gate.admit(proof, changes);
            }
        }
    }

    /** Returns whether the address in this process's configuration leads to somebody else's store. */
    public boolean isMisaddressed() {
        return verdict == StoreVerdict.OTHER_PARTITION || verdict == StoreVerdict.OTHER_DEPLOYMENT;
    }

    /** Returns whether the store has been compared with etcd since this process started. Until then, the lack of an objection means nothing. */
    public boolean hasExamined() {
        return verdict != null;
    }

    /** Returns whether the lack of an objection is a consent. While etcd does not answer, a stamp of the present incarnation is enough for that. */
    public boolean canJudge() {
        return hasExamined() || (etcdFailures > 0 && credibleServer().isPresent());
    }

    /** Returns the store's server while its owner records count without the shard map. Does not block. */
    public Optional<String> credibleServer() {
        if (gate.closed().isPresent()) {
            return Optional.empty();
        }
        return gate.admitted()
                .filter(proof -> HomeClaim.isCredible(proof, Optional.ofNullable(verdict)))
                .map(StoreProof::server);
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
        examiner.close();
    }
}
