package io.foreshard.configuration;

import io.foreshard.schemas.codec.Topic;
import java.util.List;

/** The topics that get the analyzer's results and the events of migrations in plain JSON. Unlike a {@link Topic}, they have to exist only if {@code analyzer.jsonTopics} is set. */
public enum JsonTopic {
    SCORES("mobility-scores-json", Topic.MOBILITY_SCORES),
    ANOMALIES("access-anomalies-json", Topic.ACCESS_ANOMALIES),
    ANOMALY_UPDATES("anomaly-updates-json", Topic.ANOMALY_UPDATES),
    MIGRATION_EVENTS("migration-events-json", Topic.MIGRATION_EVENTS);

    private final String topicName;
    private final Topic original;

    JsonTopic(String topicName, Topic original) {
        this.topicName = topicName;
        this.original = original;
    }

    public static List<JsonTopic> enabledIn(ForeshardConfiguration configuration) {
        return configuration.analyzer().jsonTopics() ? List.of(values()) : List.of();
    }

    /** Returns the topic's name in Kafka, prefix included. */
    public String nameIn(KafkaConfiguration kafka) {
        return kafka.topicPrefix() + topicName;
    }

    /** Returns the topic whose records this one repeats, and with whose partitions and replicas it is created. */
    public Topic original() {
        return original;
    }
}
