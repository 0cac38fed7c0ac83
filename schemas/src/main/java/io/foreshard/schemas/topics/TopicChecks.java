package io.foreshard.schemas.topics;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a process asks about topics before it relies on them. Stateless. */
public final class TopicChecks {

    private static final Logger LOG = LoggerFactory.getLogger(TopicChecks.class);

    private TopicChecks() {}

    /**
     * Producers cannot be kept from creating a topic that is missing, with settings that do not suit it; so ask first.
     *
     * @param client bootstrap servers and security
     * @return how many partitions each of them has that this user may see
     * @throws KafkaException if one is missing, or Kafka does not answer in time
     */
    public static Map<String, Integer> requireExisting(
            Map<String, ?> client, Collection<String> topics, Duration timeout) {
        List<String> missing = new ArrayList<>();
        Map<String, Integer> partitions = new HashMap<>();
        try (Admin admin = admin(client, timeout)) {
            admin.describeTopics(topics).topicNameValues().forEach((topic, description) -> {
                try {
                    partitions.put(topic, get(description, timeout).partitions().size());
                } catch (UnknownTopicOrPartitionException e) {
                    missing.add(topic);
                } catch (AuthorizationException e) {
                    LOG.debug("whether topic '{}' exists is not for this user to know", topic);
                }
            });
        }
        if (!missing.isEmpty()) {
            throw new UnknownTopicOrPartitionException("topics " + missing + " do not exist; run foreshard init");
        }
        return partitions;
    }

    /** Logs an error if records that count until they are replaced are deleted by time. */
    public static void reportUnlessCompacted(Map<String, ?> client, String topic, Duration timeout) {
        cleanupPolicy(client, topic, timeout)
                .filter(policy -> !policy.equals(TopicConfig.CLEANUP_POLICY_COMPACT))
                .ifPresent(policy -> LOG.error(
                        "topic '{}' has cleanup.policy={}: records that are in force disappear by time, and a process"
                                + " that starts later does not know them; run 'foreshard init', then publish them again",
                        topic,
                        policy));
    }

    /** Empty if this user may not know it. */
    private static Optional<String> cleanupPolicy(Map<String, ?> client, String topic, Duration timeout) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin = admin(client, timeout)) {
            Map<ConfigResource, Config> settings =
                    get(admin.describeConfigs(List.of(resource)).all(), timeout);
            return Optional.ofNullable(settings.get(resource))
                    .map(config -> config.get(TopicConfig.CLEANUP_POLICY_CONFIG))
                    .map(ConfigEntry::value);
        } catch (KafkaException e) {
            return Optional.empty();
        }
    }

    private static Admin admin(Map<String, ?> client, Duration timeout) {
        Map<String, Object> properties = new HashMap<>(client);
        int millis = Math.toIntExact(timeout.toMillis());
        properties.put("request.timeout.ms", millis);
        properties.put("default.api.timeout.ms", millis);
        return Admin.create(properties);
    }

    static <T> T get(KafkaFuture<T> answer, Duration timeout) {
        try {
            return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new org.apache.kafka.common.errors.InterruptException(e);
        } catch (TimeoutException e) {
            throw new org.apache.kafka.common.errors.TimeoutException(
                    "no answer from Kafka within " + timeout.toMillis() + " ms");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException known ? known : new KafkaException(e.getCause());
        }
    }
}
