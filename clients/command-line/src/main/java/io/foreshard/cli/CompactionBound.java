package io.foreshard.cli;

import io.foreshard.operations.status.ServerChecks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kafka compacts a topic only when half of it is new, unless a time limits that. Until then, the shard map's topic keeps the keys of erased customers. */
public final class CompactionBound {

    private static final Logger LOG = LoggerFactory.getLogger(CompactionBound.class);

    /** This equals Kafka's default retention, which the other topics have. */
    private static final Duration DEFAULT = Duration.ofDays(7);

    private CompactionBound() {}

    /** Returns the topic's bound, and sets one if it has none. Empty if Kafka does not allow that. */
    public static Optional<Duration> ensure(Admin admin, ServerChecks checks, String topic) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Optional<Duration> present = Optional.ofNullable(checks.askKafka(
                                "DescribeConfigs",
                                () -> admin.describeConfigs(List.of(resource)).all())
                        .get(resource))
                .flatMap(settings -> limit(settings, TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG));
        if (present.isPresent()) {
            return present;
        }
        var change = new AlterConfigOp(
                new ConfigEntry(TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG, Long.toString(DEFAULT.toMillis())),
                AlterConfigOp.OpType.SET);
        try {
            checks.askKafka(
                    "AlterConfigs",
                    () -> admin.incrementalAlterConfigs(Map.of(resource, List.of(change)))
                            .all());
            return Optional.of(DEFAULT);
        } catch (RuntimeException e) {
            LOG.warn("topic {} has no bound on its compaction: {}", topic, e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns a setting in milliseconds, or empty if it is unknown or stands for no limit. */
    public static Optional<Duration> limit(Config settings, String name) {
        return Optional.ofNullable(settings.get(name))
                .map(ConfigEntry::value)
                .map(Long::parseLong)
                .filter(millis -> millis >= 0 && millis < Long.MAX_VALUE)
                .map(Duration::ofMillis);
    }
}
