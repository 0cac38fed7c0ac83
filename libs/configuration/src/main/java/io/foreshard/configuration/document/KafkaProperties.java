package io.foreshard.configuration.document;

import io.foreshard.configuration.Secret;
import io.foreshard.configuration.Violation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Which settings of Kafka's own clients a user may pass through: all but those that Foreshard's guarantees rest on. Stateless. */
final class KafkaProperties {

    /** Either of them stands for a login that is configured as Kafka does it. */
    static final Set<String> LOGIN = Set.of("sasl.mechanism", "sasl.jaas.config");

    private static final Map<String, String> OPTIONS = Map.of(
            "bootstrap.servers", "kafka.bootstrapServers",
            "security.protocol", "kafka.securityProtocol");

    /** As people paste them from the page of their provider. */
    private static final Map<String, List<String>> ONLY = Map.of(
            "acks", List.of("all", "-1"),
            "enable.idempotence", List.of("true"),
            "isolation.level", List.of("read_committed"),
            "enable.auto.commit", List.of("false"),
            "allow.auto.create.topics", List.of("false"));

    private static final Set<String> FIXED = Set.of(
            "group.id",
            "group.instance.id",
            "group.protocol",
            "auto.offset.reset",
            "transactional.id",
            "retries",
            "max.in.flight.requests.per.connection",
            "partitioner.class",
            "partitioner.ignore.keys",
            "key.serializer",
            "value.serializer",
            "key.deserializer",
            "value.deserializer");

    private KafkaProperties() {}

    /** What is wrong with the URL of a schema registry; empty if nothing is. */
    static Optional<Violation> checkRegistry(Secret url) {
        return url.value().matches("https?://([^@/]+@)?[^@/:]+(:\\d{1,5})?(/[^?#]*)?")
                ? Optional.empty()
                : Optional.of(new Violation(
                        "kafka.schemaRegistry",
                        url.toString(),
                        "a URL such as https://registry.example.com",
                        "Write user and password as user:password@ before the host, other characters than letters and"
                                + " digits as % and two hexadecimal digits."));
    }

    /** What is wrong with a property of this name and value; empty if it can be passed through. */
    static Optional<Violation> check(String name, Secret value) {
        String path = "kafka.properties." + name;
        if (OPTIONS.containsKey(name)) {
            String option = OPTIONS.get(name);
            return Optional.of(new Violation(path, name, "another property", "Set " + option + " instead."));
        }
        if (FIXED.contains(name)) {
            return Optional.of(new Violation(path, name, "another property", "Foreshard sets this one. Remove it."));
        }
        return Optional.ofNullable(ONLY.get(name))
                .filter(values -> !values.contains(value.value()))
                .map(values -> new Violation(
                        path, value.value(), values.get(0), "Foreshard relies on it. Remove the property."));
    }
}
