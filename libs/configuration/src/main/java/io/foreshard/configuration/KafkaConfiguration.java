package io.foreshard.configuration;

import io.foreshard.core.Region;
import io.foreshard.core.Setting;
import io.foreshard.schemas.codec.Topic;
import java.io.Serializable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How to reach Kafka, and its topics. Immutable. */
public record KafkaConfiguration(
        @Setting(text = "Brokers to connect to first") List<Endpoint> bootstrapServers,

        @Setting(key = "bootstrapServersFrom", text = "Brokers to connect to first from this region")
        Map<Region, List<Endpoint>> bootstrapServersOverrides,

        @Setting(
                value = "plaintext",
                text =
                        "Encryption and authentication, as Kafka's security.protocol; has to be given unless the brokers are on loopback")
        SecurityProtocol securityProtocol,

        @Setting(value = "scram-sha-512", text = "How to authenticate with sasl-plaintext and sasl-ssl")
        SaslMechanism saslMechanism,

        @Setting(text = "User to log in as") @Nullable String usernameOrNull,

        @Setting(text = "Password to log in with") @Nullable Secret passwordOrNull,

        @Setting(text = "Authorities to trust, PKCS12 or JKS; by default those of the JVM") @Nullable
        String truststoreFileOrNull,

        @Setting(text = "Password of the truststore") @Nullable
        Secret truststorePasswordOrNull,

        @Setting(
                text =
                        "Any other setting of Kafka's clients by Kafka's name, for services, commands and jobs; ${file:/path:key}"
                                + " and ${env:NAME} work with config.providers")
        Map<String, Secret> properties,

        @Setting(
                text =
                        "URL of the schema registry, https://user:password@host, if services write access-logs with its serializers")
        @Nullable
        Secret schemaRegistryOrNull,

        @Setting(value = "", text = "Prefix of the names of all topics, consumer groups and transactional ids")
        String topicPrefix,

        @Setting(
                range = "1..16",
                text = "Replicas of the topics that foreshard init creates; by default as many as the brokers choose")
        @Nullable
        Integer replicationFactorOrNull,

        Map<String, TopicOverrides> topics)
        implements Serializable {

    /** Kafka's {@code security.protocol}. */
    public enum SecurityProtocol {
        PLAINTEXT,
        SASL_PLAINTEXT,
        SSL,
        SASL_SSL;

        public boolean sasl() {
            return this == SASL_PLAINTEXT || this == SASL_SSL;
        }
    }

    /** Kafka's {@code sasl.mechanism}. */
    public enum SaslMechanism {
        PLAIN,
        SCRAM_SHA_256,
        SCRAM_SHA_512;

        /** As Kafka spells it. */
        public String kafkaName() {
            return name().replace('_', '-');
        }
    }

    /**
     * Partitions and replicas of one topic.
     *
     * @param replicationFactor -1 for the brokers' default, as in Kafka's protocol
     */
    public record TopicSettings(int partitions, short replicationFactor) implements Serializable {}

    /** What a topic has instead of the defaults. */
    public record TopicOverrides(
            @Setting(range = "1..10000", text = "Partitions of this topic when foreshard init creates it") @Nullable
            Integer partitionsOrNull,

            @Setting(range = "1..16", text = "Replicas of this topic when foreshard init creates it") @Nullable
            Integer replicationFactorOrNull)
            implements Serializable {}

    public KafkaConfiguration {
        bootstrapServers = List.copyOf(bootstrapServers);
        bootstrapServersOverrides = Map.copyOf(bootstrapServersOverrides);
        properties = Map.copyOf(properties);
        topics = Map.copyOf(topics);
    }

    /** The topic's name in Kafka, prefix included. */
    public String name(Topic topic) {
        return topicPrefix + topic.topicName();
    }

    /** Settings of this topic when it is created. */
    public TopicSettings settings(Topic topic) {
        TopicOverrides given = topics.getOrDefault(topic.topicName(), new TopicOverrides(null, null));
        return new TopicSettings(
                Objects.requireNonNullElse(given.partitionsOrNull(), topic.defaultPartitions()),
                Stream.of(given.replicationFactorOrNull(), replicationFactorOrNull)
                        .flatMap(Stream::ofNullable)
                        .findFirst()
                        .orElse(-1)
                        .shortValue());
    }

    /** {@code host:port,…} for a client in this region. */
    public String bootstrapServersFrom(Region from) {
        return bootstrapServersOverrides.getOrDefault(from, bootstrapServers).stream()
                .map(Endpoint::toString)
                .collect(Collectors.joining(","));
    }

    /**
     * What any Kafka client in this region needs to connect, and what the user sets for all of them. Holds passwords in
     * clear: never log it.
     */
    public Map<String, String> clientProperties(Region from) {
        Map<String, String> client = new LinkedHashMap<>();
        client.put("bootstrap.servers", bootstrapServersFrom(from));
        client.put("security.protocol", securityProtocol.name());
        if (truststoreFileOrNull != null) {
            client.put("ssl.truststore.location", truststoreFileOrNull);
        }
        if (truststorePasswordOrNull != null) {
            client.put("ssl.truststore.password", truststorePasswordOrNull.value());
        }
        if (securityProtocol.sasl()) {
            client.put("sasl.mechanism", saslMechanism.kafkaName());
            if (usernameOrNull != null && passwordOrNull != null) {
                client.put("sasl.jaas.config", loginModule(usernameOrNull, passwordOrNull));
            }
        }
        properties.forEach((name, value) -> client.put(name, value.value()));
        return client;
    }

    private String loginModule(String username, Secret password) {
        String module = saslMechanism == SaslMechanism.PLAIN ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return "org.apache.kafka.common.security." + module + " required username=\"" + quoted(username)
                + "\" password=\"" + quoted(password.value()) + "\";";
    }

    private static String quoted(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"");
    }
}
