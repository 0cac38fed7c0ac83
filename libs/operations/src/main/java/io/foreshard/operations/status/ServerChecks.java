package io.foreshard.operations.status;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.EtcdCheck;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.operations.NoAnswer;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.MissingRight;
import io.foreshard.schemas.topics.TopicCreation;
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
        Set<String> missing = topics();
        try {
            missing.removeAll(
                    askKafka("Describe", () -> servers.admin().listTopics().names()));
        } catch (OperationException e) {
            throw NoAnswer.explains(e) && allBrokersRefuse()
                    ? new OperationException(
                            OperationException.Kind.REFUSED, e.getMessage() + "; nothing listens there", e)
                    : e;
        }
        return missing;
    }

    /** Kafka's client reports a timeout also if its connections are refused. */
    private boolean allBrokersRefuse() {
        return Arrays.stream(configuration
                        .kafka()
                        .bootstrapServersFrom(servers.from())
                        .split(",", -1))
                .map(Endpoint::parse)
                .allMatch(broker -> NoAnswer.refusesConnections(broker.host(), broker.port()));
    }

    public Set<String> topics() {
        Set<String> names = new TreeSet<>(configuration.accessLogs().allTopics());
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
        Optional<DefaultRule> rule = new ShardMap(servers.etcd()).rule();
        List<String> alarms = new EtcdCheck(servers.etcd()).alarms();
        if (!alarms.isEmpty()) {
            throw OperationException.refused(String.join("; ", alarms));
        }
        return rule.map(found -> "default rule of epoch " + found.epoch() + " over " + found.partitions())
                .orElseThrow(() -> OperationException.refused("holds no default rule; run foreshard init"));
    }

    public String partition(PartitionConfiguration partition) {
        return partition.kind() + " at " + partition.endpointFrom(servers.from()) + " holds "
                + servers.ask(partition.id(), store -> store.size()).items() + " items";
    }
}
