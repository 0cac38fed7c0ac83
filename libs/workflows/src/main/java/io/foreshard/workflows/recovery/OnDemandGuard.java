package io.foreshard.workflows.recovery;

import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreVerdict;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StoreGate;
import io.foreshard.runtime.Ticker;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Guards one store for a command or the console, which have no task for that as a {@link StoreGuard} has. A call examines the store first, unless that was
 * done in the last seconds, so a partition that is not used is never asked. The guard corrects and stamps nothing. Thread-safe.
 *
 * <p>An examination counts for three seconds. It runs the audit without its corrections, and refuses a store that has missed moves.
 */
public final class OnDemandGuard implements AutoCloseable {

    private static final String UNFENCED =
            "has gone back and has missed moves, and no sidecar or executor has fenced it yet;"
                    + " restore a later state of it, or run foreshard reconcile --repair";

    /** Says when a store is used although it has not passed. Each such use causes a warning. */
    public enum Tolerance {
        NEVER,
        /** It is used if etcd or the partition's own login is not available for the examination. */
        IF_NOT_EXAMINABLE,
        /** It is also used if it is refused, as long as {@code reconcile --accept} could still make it the partition's store. */
        IF_NOT_ACCEPTED
    }

    private final PartitionConfiguration partition;
    private final StoreExaminer examiner;
    private final Tolerance tolerance;
    private final Consumer<String> warnings;
    private final Ticker ticker;
    private final StoreGate gate;
    private final PartitionOptions options;

    private long dueNanos;
    private boolean isTolerated;
    private @Nullable StoreProof audited;

    /** Asks nothing yet. */
    public OnDemandGuard(
            PartitionConfiguration partition,
            PartitionOptions options,
            Supplier<EtcdClient> etcd,
            Tolerance tolerance,
            Consumer<String> warnings) {
        this(
                partition,
                options,
                new EtcdStoreExaminer(partition, options.withMaximumConnections(2), etcd),
                tolerance,
                warnings,
                Ticker.SYSTEM);
    }

    OnDemandGuard(
            PartitionConfiguration partition,
            PartitionOptions options,
            StoreExaminer examiner,
            Tolerance tolerance,
            Consumer<String> warnings,
            Ticker ticker) {
        this.partition = partition;
        this.examiner = examiner;
        this.tolerance = tolerance;
        this.warnings = warnings;
        this.ticker = ticker;
        this.dueNanos = ticker.nanos();
        this.gate = StoreGate.onDemand(options, this::lookIfDue);
        this.options = options.withGate(gate);
    }

    /** The calls of whatever is opened with these fail unless the store has passed. */
    public PartitionOptions options() {
        return options;
    }

    private synchronized void lookIfDue() {
        if (isTolerated || ticker.nanos() - dueNanos < 0) {
            return;
        }
        try {
            look();
        } catch (RuntimeException e) {
            goWithoutExamination(e);
        }
        dueNanos = ticker.nanos() + StoreGuard.LOOK_EVERY.toNanos();
    }

    private void look() {
        Examination examination = examiner.examine();
        Optional<String> refusal =
                examination.refusal().or(() -> hasLostMoves(examination) ? Optional.of(UNFENCED) : Optional.empty());
        if (refusal.isEmpty()) {
            gate.admit(examination.proof(), gate.changes());
        } else if (tolerance == Tolerance.IF_NOT_ACCEPTED && examination.verdict() != StoreVerdict.OTHER_PARTITION) {
            tolerate(refusal.get());
        } else {
            gate.refuse(refusal.get());
        }
    }

    /** Only a service stamps a store after its audit. While none runs, the same proof would be audited at every look. */
    private boolean hasLostMoves(Examination examination) {
        if (!examination.verdict().needsAudit() || examination.proof().equals(audited)) {
            return false;
        }
        if (examiner.hasLostMoves(examination)) {
            return true;
        }
        audited = examination.proof();
        return false;
    }

    private void goWithoutExamination(RuntimeException failure) {
        if (tolerance == Tolerance.NEVER) {
            throw failure instanceof ControlPlaneException
                    ? options.failure(
                            StoreException.Code.UNREACHABLE,
                            "cannot be compared with etcd: " + failure.getMessage(),
                            failure)
                    : failure;
        }
        if (gate.closed().isEmpty()) {
            refusalByProofAlone()
                    .ifPresentOrElse(
                            gate::refuse,
                            () -> tolerate("is not verified, and may be an outdated copy: " + failure.getMessage()));
        }
    }

    /** A store shows without etcd that it belongs to another partition. */
    private Optional<String> refusalByProofAlone() {
        try {
            return new Examination(partition, examiner.prove(), KnownStores.NONE).refusal();
        } catch (StoreException noLogin) {
            return Optional.empty(); // the warning has the cause
        }
    }

    private void tolerate(String why) {
        isTolerated = true;
        warnings.accept("partition " + partition.id() + " " + why);
    }

    @Override
    public void close() {
        examiner.close();
    }
}
