package io.foreshard.operations.status;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.JsonTopic;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdCheck;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreVerdict;
import io.foreshard.operations.NoAnswer;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.StoreGate;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.MissingRight;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.workflows.recovery.Auditor;
import io.foreshard.workflows.recovery.Examination;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Asks whether the servers work, for both {@code check} and {@code status}. Each method returns what it has found, or throws what is wrong. Thread-safe. */
public final class ServerChecks {

    private final Servers servers;
    private final ForeshardConfiguration configuration;
    private volatile boolean etcdHasAnswered;
    private volatile boolean etcdHasFailed;

    public ServerChecks(Servers servers) {
        this.servers = servers;
        this.configuration = servers.configuration();
    }

    /** Requires that all topics exist. */
    public String kafka() {
        Set<String> missing = missingTopics();
        if (!missing.isEmpty()) {
            throw OperationException.refused("topics " + missing + " do not exist; run foreshard init");
        }
        return topics().size() + " topics";
    }

    public Set<String> missingTopics() {
        servers.brokers().requireListening();
        Set<String> missing = topics();
        try {
            missing.removeAll(
                    askKafka("Describe", () -> servers.admin().listTopics().names()));
        } catch (OperationException e) {
            // A client that was connected before reports a timeout also if its connections are refused.
            throw NoAnswer.explains(e) && servers.brokers().isRefused()
                    ? new OperationException(
                            OperationException.Kind.REFUSED, e.getMessage() + "; nothing listens there", e)
                    : e;
        }
        return missing;
    }

    public Set<String> topics() {
        Set<String> names = new TreeSet<>(configuration.accessLogs().allTopics());
        JsonTopic.enabledIn(configuration).forEach(topic -> names.add(topic.nameIn(configuration.kafka())));
        Arrays.stream(Topic.values()).map(configuration.kafka()::name).forEach(names::add);
        return names;
    }

    /** @param right what Kafka's user needs for the request */
    public <T> T askKafka(String right, Supplier<KafkaFuture<T>> request) {
        try {
            return TopicCreation.onceKnown(request);
        } catch (KafkaException e) {
            throw kafkaFailure(right, e);
        }
    }

    /** Names Kafka's address, and what to look at. */
    public OperationException kafkaFailure(String right, KafkaException cause) {
        String where = configuration.kafka().bootstrapServersFrom(servers.from());
        String hint = cause instanceof PolicyViolationException || cause instanceof InvalidReplicationFactorException
                ? "; set kafka.replicationFactor"
                : "; check that Kafka runs there, and its protocol, user, password and rights";
        return OperationException.unavailable("at " + where + ": " + MissingRight.explain(cause, right) + hint, cause);
    }

    /** Requires that etcd takes writes and holds the default rule. */
    public String etcd() {
        Optional<DefaultRule> rule;
        try {
            rule = new ShardMap(servers.etcd()).rule();
        } catch (ControlPlaneException e) {
            etcdHasFailed = true;
            throw e;
        }
        etcdHasAnswered = true;
        List<String> alarms = new EtcdCheck(servers.etcd()).alarms();
        if (!alarms.isEmpty()) {
            throw OperationException.refused(String.join("; ", alarms));
        }
        return rule.map(found -> "default rule of epoch " + found.epoch() + " over " + found.partitions())
                .orElseThrow(() -> OperationException.refused(
                        "holds no default rule; run foreshard init, or foreshard reconcile --repair if etcd was lost"));
    }

    /** Requires that the store is the known one, has lost no move, and lacks no step. */
    public String partition(PartitionConfiguration partition) {
        return servers.askUnverified(partition.id(), store -> {
            boolean isCompared = unlessEtcdFails(() -> {
                        requireTrusted(partition, store);
                        return Optional.of(true);
                    })
                    .isPresent();
            StoreProof proof = store.stamps().prove();
            if (!isCompared) {
                new Examination(partition, proof, KnownStores.NONE).requireUsable();
            }
            if (proof.lacksStep()) {
                throw OperationException.refused(StoreGate.LACKS_STEP);
            }
            return contents(partition, store) + (isCompared ? "" : "; without etcd, its age is not known");
        });
    }

    /** Requires only that the store answers, and that its latest proof has shown it to be durable, unless it is declared not to be. */
    public String contents(PartitionConfiguration partition, AsyncPartitionStore store) {
        Optional<String> lack = store.lackOfDurability();
        if (lack.isPresent()) {
            throw OperationException.refused(lack.get());
        }
        return partition.kind() + " at " + partition.endpointFrom(servers.from()) + " holds "
                + store.size().items() + " items" + (partition.durable() ? "" : "; it is declared as not durable");
    }

    /** A failure of etcd has a row of its own, and is not waited for again. */
    private <T> Optional<T> unlessEtcdFails(Supplier<Optional<T>> question) {
        try {
            return etcdHasFailed ? Optional.empty() : question.get();
        } catch (ControlPlaneException e) {
            if (etcdHasAnswered) {
                throw e;
            }
            etcdHasFailed = true;
            return Optional.empty();
        }
    }

    /** Requires that the store is the known one and has lost no move, and that etcd is not older. */
    public void requireTrusted(PartitionConfiguration partition, AsyncPartitionStore store) {
        Examination examination = Examination.of(servers.etcd(), partition, store);
        examination.requireUsable();
        if (examination.verdict() == StoreVerdict.AHEAD_OF_ETCD) {
            throw OperationException.refused("is newer than etcd, which was restored or lost; run foreshard reconcile");
        }
        // The services note a rollback before they correct it, so the note is read last.
        boolean isUnnoticed =
                examination.verdict().needsAudit() && Auditor.hasLostMoves(servers.etcd(), store, examination);
        Optional<StoreRollbacks.Rollback> rollback = isUnnoticed
                ? Optional.of(examination.rollback(Instant.now(), true))
                : new StoreRollbacks(servers.etcd()).of(partition.id()).filter(StoreRollbacks.Rollback::hasLostMoves);
        if (rollback.isPresent()) {
            throw OperationException.refused(rollback.get().describe() + ", moves among them; run foreshard reconcile");
        }
    }

    /** Returns a warning if the store has lost writes and no move, so that all its customers are served. */
    public Optional<String> lostWrites(PartitionId partition) {
        return unlessEtcdFails(() -> new StoreRollbacks(servers.etcd()).of(partition))
                .filter(rollback -> !rollback.hasLostMoves())
                .map(rollback -> rollback.describe()
                        + "; it has lost no move, and foreshard reconcile --repair ends this warning");
    }
}
