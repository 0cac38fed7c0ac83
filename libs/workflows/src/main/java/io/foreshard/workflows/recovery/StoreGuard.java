package io.foreshard.workflows.recovery;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Region;
import io.foreshard.core.access.HomeClaim;
import io.foreshard.core.recovery.GuardSignal;
import io.foreshard.core.recovery.GuardState;
import io.foreshard.core.recovery.GuardState.Phase;
import io.foreshard.core.recovery.StoreAdmission;
import io.foreshard.core.recovery.StoreAdmission.GateChange;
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

/** A service's connection to one store, and the task that performs the steps by which {@link StoreAdmission} decides whether the service may use it. Thread-safe. */
public final class StoreGuard implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StoreGuard.class);

    /** A new connection causes a look immediately. This interval is for a store that goes back while its connections stay open. */
    static final Duration LOOK_EVERY = Duration.ofSeconds(3);

    private static final Backoff RETRIES = Backoff.doubling(Duration.ofMillis(100), Duration.ofSeconds(1));

    private static final String READ_ONLY =
            "has restarted and is read-only; even reads have to wait until it can take a new stamp, so make it writable";

    private final PartitionConfiguration partition;
    private final StoreGate gate;
    private final PartitionOptions options;
    private final StoreExaminer examiner;
    private final InstantSource clock;
    private volatile @Nullable RunningTask task;
    private volatile StoreAdmission admission = new StoreAdmission(false);
    private volatile GuardState state = GuardState.INITIAL;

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

    /** Turns {@link StoreAdmission#servesDuringAudit} on, for a process that serves clients. */
    public void serveDuringAudit() {
        admission = new StoreAdmission(true);
    }

    /** Returns the store's options. Further pools that are opened with these share the gate of the {@link #store}. */
    public PartitionOptions options() {
        return options;
    }

    /** Returns the guarded store. Its calls fail while the store is in doubt. */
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
        if (!hasExamined() && state.etcdFailures() == 0) {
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
            report(new GuardSignal.Begin());
            Examination examination = examineFirst();
            while (state.phase() != Phase.IDLE) {
                switch (state.phase()) {
                    case AUDITING -> explainingReadOnly(() -> audit(examination));
                    case STAMPING -> explainingReadOnly(() -> stamp(examination));
                    case REEXAMINING -> report(examiner.examine());
                    default -> throw new IllegalStateException("a look cannot continue in " + state);
                }
            }
        });
    }

    private Examination examineFirst() {
        Examination examination;
        try {
            examination = examiner.examine();
        } catch (ControlPlaneException e) {
            report(new GuardSignal.EtcdFailed());
            if (state.phase() == Phase.PROVING_WITHOUT_ETCD) {
                goWithoutEtcd();
            } else if (gate.lacksStep()) {
                // init may have converted the store from a region that has etcd.
                var _ = gate.observe(examiner.prove());
            }
            throw e;
        }
        report(examination);
        return examination;
    }

    private void goWithoutEtcd() {
        if (step(new GuardSignal.Proved(examiner.prove())) instanceof GateChange.Admit admit) {
            LOG.warn("partition {} has restarted, and is used unchecked while etcd does not answer", partition.id());
            apply(admit);
        }
    }

    private void audit(Examination examination) {
        fence(examination, new Audit());
        report(new GuardSignal.AuditEnded());
    }

    private void stamp(Examination examination) {
        examiner.stamp(examination, clock.instant());
        report(new GuardSignal.Stamped());
    }

    private void explainingReadOnly(Runnable writes) {
        try {
            writes.run();
        } catch (StoreException e) {
            if (PostgresFailures.isReadOnly(e) && gate.closed().isPresent()) {
                gate.delay(READ_ONLY);
            }
            throw e;
        }
    }

    private void report(Examination examination) {
        GateChange change = step(new GuardSignal.Examined(examination.proof(), examination.verdict()));
        if (change instanceof GateChange.Refuse) {
            gate.refuse(examination.refusal().orElseThrow());
        } else {
            apply(change);
        }
    }

    private void report(GuardSignal signal) {
        apply(step(signal));
    }

    private GateChange step(GuardSignal signal) {
        StoreAdmission.Step step = admission.step(state, signal, gate.state());
        state = step.next();
        return step.change();
    }

    private void apply(GateChange change) {
        if (change instanceof GateChange.Admit admit) {
            gate.admit(admit.proof(), admit.changesBefore());
        } else if (change instanceof GateChange.CloseForAudit) {
            gate.closeForAudit();
        }
    }

    /** Reports what this audit and other processes find. Belongs to the auditing thread. */
    private final class Audit implements AuditControl {

        @Override
        public boolean shouldContinue() {
            if (state.phase() == Phase.AUDITING) {
                report(new GuardSignal.Proved(examiner.prove()));
            }
            if (admission.watchesForRollback(state, gate.state()) && examiner.isRollbackNoted()) {
                onRollback();
            }
            return state.phase() == Phase.AUDITING;
        }

        @Override
        public void onRollback() {
            report(new GuardSignal.RollbackFound());
        }

        @Override
        public boolean mayOpenEarly() {
            return admission.mayOpenEarly(state, gate.state());
        }

        @Override
        public void onAuditedSinceStamp() {
            if (mayOpenEarly()) {
                report(new GuardSignal.AuditedSinceStamp(examiner.isRollbackNoted()));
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

    /** Returns whether the address in this process's configuration leads to somebody else's store. */
    public boolean isMisaddressed() {
        return state.verdict()
                .filter(verdict -> verdict == StoreVerdict.OTHER_PARTITION || verdict == StoreVerdict.OTHER_DEPLOYMENT)
                .isPresent();
    }

    /** Returns whether the store has been compared with etcd since this process started. Until then, the lack of an objection means nothing. */
    public boolean hasExamined() {
        return state.verdict().isPresent();
    }

    /** Returns whether the lack of an objection is a consent. While etcd does not answer, a stamp of the present incarnation is enough for that. */
    public boolean canJudge() {
        return hasExamined() || (state.etcdFailures() > 0 && credibleServer().isPresent());
    }

    /** Returns the store's server while its owner records count without the shard map. Does not block. */
    public Optional<String> credibleServer() {
        if (gate.closed().isPresent()) {
            return Optional.empty();
        }
        return gate.admitted()
                .filter(proof -> HomeClaim.isCredible(proof, state.verdict()))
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
