package io.foreshard.workflows.recovery;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionOptions;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A store and an etcd as fields. At first, etcd knows the store with its stamp of epoch 9. */
final class FakeExaminer implements StoreExaminer {

    static final int STEPS_PER_AUDIT = 3;
    static final PartitionId EU = new PartitionId("eu-1");

    /** No test connects to these addresses. */
    private static final ForeshardConfiguration CONFIGURATION = ConfigurationDocument.empty(Path.of("."))
            .set("regions", List.of("eu"))
            .set("kafka.bootstrapServers", List.of("127.0.0.1:1"))
            .set("etcd.endpoints", List.of("127.0.0.1:2"))
            .set("partitions.eu-1.region", "eu")
            .set("partitions.eu-1.kind", "postgres")
            .set("partitions.eu-1.host", "127.0.0.1")
            .set("partitions.eu-1.port", 3)
            .toConfiguration(Map.of());

    static final PartitionConfiguration PARTITION = CONFIGURATION.partition(EU).orElseThrow();
    static final PartitionOptions OPTIONS =
            ConfiguredPartitions.optionsUnverified(CONFIGURATION, PARTITION, PARTITION.region());

    StoreProof proof = proof("first", "first", 9);
    KnownStores known = knownAt("127.0.0.1:3/foreshard");
    boolean isEtcdDown;
    boolean hasLostMoves;

    @Nullable
    StoreException proofFailure;

    @Nullable
    StoreException fenceFailure;

    @Nullable
    StoreException stampFailure;

    boolean isRollbackNoted;

    /** Runs before each step of an audit. */
    Runnable beforeStep = () -> {};

    int steps;
    int stamps;
    int examinations;
    int audits;

    static StoreProof proof(String incarnation, String stampedBy, long epoch) {
        return new StoreProof(
                Optional.of(EU),
                "db",
                incarnation,
                Optional.of(new StoreStamp("prod", epoch, Instant.EPOCH, stampedBy + " db")));
    }

    private static KnownStores knownAt(String address) {
        return new KnownStores("prod", 9, Map.of(EU, new KnownStores.Entry(address, "db", 9)), Set.of());
    }

    void becomeOutdatedCopy() {
        known = knownAt("elsewhere:5432/foreshard");
        proof = proof("second", "first", 5);
    }

    void becomeOtherPartition() {
        proof = new StoreProof(Optional.of(new PartitionId("us-1")), "db", "other", Optional.empty());
    }

    @Override
    public AsyncPartitionStore store() {
        throw new UnsupportedOperationException("these tests ask the gate");
    }

    @Override
    public StoreProof prove() {
        if (proofFailure != null) {
            throw proofFailure;
        }
        return proof;
    }

    @Override
    public Examination examine() {
        examinations++;
        if (isEtcdDown) {
            throw new ControlPlaneException(ControlPlaneException.Code.UNREACHABLE, "etcd is down");
        }
        return new Examination(PARTITION, prove(), known);
    }

    @Override
    public boolean hasLostMoves(Examination examination) {
        audits++;
        return hasLostMoves;
    }

    @Override
    public long fence(Examination examination, AuditControl control) {
        if (fenceFailure != null) {
            throw fenceFailure;
        }
        for (int step = 0; step < STEPS_PER_AUDIT && control.shouldContinue(); step++) {
            beforeStep.run();
            steps++;
            if (hasLostMoves) {
                control.onRollback();
            }
        }
        return hasLostMoves(examination) ? 1 : 0;
    }

    @Override
    public boolean isRollbackNoted() {
        return isRollbackNoted;
    }

    @Override
    public void stamp(Examination examination, Instant now) {
        if (stampFailure != null) {
            throw stampFailure;
        }
        stamps++;
        StoreStamp stamp = new StoreStamp(known.deployment(), known.issued(), now, proof.server());
        proof = new StoreProof(proof.partition(), proof.database(), proof.incarnation(), Optional.of(stamp));
    }

    @Override
    public void close() {}
}
