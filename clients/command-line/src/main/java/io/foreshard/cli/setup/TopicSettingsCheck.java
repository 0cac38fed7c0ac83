package io.foreshard.cli.setup;

import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.schemas.codec.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Compares the settings of topics in Kafka with what Foreshard relies on. Immutable.
 *
 * @param brokers in the cluster
 */
record TopicSettingsCheck(KafkaConfiguration kafka, int brokers) {

    private static final String ALTER = "kafka-configs --alter --entity-type topics --entity-name ";

    /** Whether records will vanish that have to stay. */
    static boolean losesRecords(Topic topic, Config settings) {
        String policy = value(settings, TopicConfig.CLEANUP_POLICY_CONFIG);
        return topic.compacted() ? !policy.equals("compact") : policy.contains("compact");
    }

    /** What is lost, and how to keep it; empty if nothing is. */
    Optional<String> loss(Topic topic, Config settings) {
        if (!losesRecords(topic, settings)) {
            return Optional.empty();
        }
        String policy = value(settings, TopicConfig.CLEANUP_POLICY_CONFIG);
        return Optional.of("topic " + kafka.name(topic) + " has cleanup.policy=" + policy + " and loses "
                + (topic.compacted()
                        ? "its contents by time: run foreshard init"
                        : "all but the latest record of each key: " + ALTER + kafka.name(topic)
                                + " --add-config cleanup.policy=delete"));
    }

    /** What works now and will not in some situation, with what to change. */
    List<String> warnings(Topic topic, TopicDescription description, Config settings) {
        List<String> found = new ArrayList<>();
        String name = kafka.name(topic);
        int partitions = description.partitions().size();
        int wanted = kafka.settings(topic).partitions();
        if (partitions < wanted) {
            found.add("topic " + name + " has " + partitions + " partitions, and the configuration " + wanted
                    + ": kafka-topics --alter --topic " + name + " --partitions " + wanted);
        }
        int replicas = description.partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElse(0);
        int inSync = Integer.parseInt(value(settings, TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG));
        if (brokers > 1 && replicas == 1) {
            found.add("topic " + name + " has one replica, and is unavailable whenever that broker is:"
                    + " kafka-reassign-partitions can add replicas");
        } else if (replicas > 1 && inSync >= replicas) {
            found.add("topic " + name + " takes no records while one of its " + replicas + " brokers restarts: " + ALTER
                    + name + " --add-config min.insync.replicas=" + (replicas - 1));
        } else if (replicas > 2 && inSync == 1) {
            found.add("topic " + name + " can lose acknowledged records with one broker: " + ALTER + name
                    + " --add-config min.insync.replicas=2");
        }
        if (replicas > 1 && Boolean.parseBoolean(value(settings, TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG))) {
            found.add("topic " + name + " can lose acknowledged records when its leader fails: " + ALTER + name
                    + " --add-config unclean.leader.election.enable=false");
        }
        return found;
    }

    private static String value(Config settings, String name) {
        ConfigEntry entry = settings.get(name);
        return entry == null || entry.value() == null ? DEFAULTS.getOrDefault(name, "") : entry.value();
    }

    /** Of Kafka, for providers that do not show a setting. */
    private static final Map<String, String> DEFAULTS = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG, "delete",
            TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, "1",
            TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "false");
}
