package io.foreshard.flink.topics;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.NeededSecrets;
import io.foreshard.configuration.NeededServers;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.document.ConfigurationDocument;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.flink.util.function.SerializableSupplier;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.ConfigProvider;

/**
 * Leaves only references to Kafka's secrets in the job graph, which Flink stores in clear text. Each process of Flink resolves them from its own configuration whenever it creates a client, so
 * a password that was replaced reaches a running job at its next restart. Immutable.
 *
 * @param file the absolute path of {@code foreshard.yaml}, which is the same on all machines
 * @param settings the options from the job's arguments
 */
public record LocalSecrets(String file, Map<String, String> settings) implements Serializable {

    /** For a graph that is assembled without a file, which works only if Kafka needs no secret. */
    public static final LocalSecrets NONE = new LocalSecrets("", Map.of());

    private static final String PROVIDERS = "config.providers";
    private static final String PROVIDER = "foreshard";
    private static final String PROPERTIES = "kafka.properties.";
    private static final String FILE = "file";
    private static final String SETTING = "set.";

    /** Login modules bring properties that Kafka does not declare, so secrets are recognized by their names. */
    private static final Pattern SECRET =
            Pattern.compile("(?i)password|passphrase|secret|jaas|credential|user\\.info|(token|key)$");

    public LocalSecrets {
        settings = Map.copyOf(settings);
    }

    /** Reads the configuration of this machine for Kafka's secrets. */
    ForeshardConfiguration load() {
        return load(NeededServers.KAFKA);
    }

    /** Reads the configuration of this machine for a job. */
    public ForeshardConfiguration load(NeededServers servers) {
        ConfigurationDocument document = ConfigurationDocument.read(Path.of(file));
        settings.forEach(document::set);
        return document.toConfiguration(System.getenv(), NeededSecrets.JOB, servers);
    }

    /** Returns the properties that hold a secret. Those that refer to a provider of the user, or configure one, do not count. */
    private static List<String> secretNames(Map<String, String> client) {
        return client.entrySet().stream()
                .filter(property -> !property.getKey().startsWith(PROVIDERS)
                        && SECRET.matcher(property.getKey()).find())
                .filter(property ->
                        !client.containsKey(PROVIDERS) || !property.getValue().contains("${"))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Returns the options among the settings that hold a secret. The graph has all settings, and Flink shows a job's arguments. */
    public List<String> secretSettings() {
        return settings.entrySet().stream()
                .filter(setting -> isSecret(setting.getKey(), setting.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static boolean isSecret(String option, String value) {
        if (option.startsWith(PROPERTIES)) {
            return !option.startsWith(PROPERTIES + PROVIDERS)
                    && SECRET.matcher(option).find()
                    && !value.contains("${");
        }
        return option.equals("kafka.schemaRegistry") ? hasLogin(value) : option.matches(".*([pP]assword|\\.token)");
    }

    private static boolean hasLogin(String url) {
        return url.contains("@");
    }

    /** Returns the properties of a Kafka client as the job graph is to hold them. Without a secret, Flink's machines need no file. */
    Map<String, String> forGraph(Map<String, String> client) {
        if (secretNames(client).isEmpty()) {
            return client;
        }
        Map<String, String> references = new HashMap<>(client);
        secretNames(client).forEach(name -> references.put(name, "${" + PROVIDER + ":" + name + "}"));
        references.merge(PROVIDERS, PROVIDER, (others, own) -> others + "," + own);
        String prefix = PROVIDERS + "." + PROVIDER;
        references.put(prefix + ".class", Provider.class.getName());
        references.put(prefix + ".param." + FILE, file);
        settings.forEach((option, value) -> references.put(prefix + ".param." + SETTING + option, value));
        return references;
    }

    /** Returns what gives a task the URL of the schema registry. */
    public SerializableSupplier<String> registry(Secret url) {
        if (!hasLogin(url.value())) {
            String plain = url.value();
            return () -> plain;
        }
        return () -> Objects.requireNonNull(
                        load().kafka().schemaRegistryOrNull(), file + " has no kafka.schemaRegistry on this machine")
                .value();
    }

    /** Resolves the references. Stored job graphs contain the name of this class. */
    public static final class Provider implements ConfigProvider {

        private LocalSecrets source = NONE;

        @Override
        public void configure(Map<String, ?> parameters) {
            Map<String, String> settings = new HashMap<>();
            parameters.forEach((name, value) -> {
                if (name.startsWith(SETTING)) {
                    settings.put(name.substring(SETTING.length()), value.toString());
                }
            });
            source = new LocalSecrets(String.valueOf(parameters.get(FILE)), settings);
        }

        @Override
        public ConfigData get(String path) {
            ForeshardConfiguration configuration = source.load();
            return new ConfigData(configuration
                    .kafka()
                    .clientProperties(configuration.controlPlaneRegions().get(0)));
        }

        @Override
        public ConfigData get(String path, Set<String> names) {
            ConfigData all = get(path);
            if (!all.data().keySet().containsAll(names)) {
                throw new ConfigException(source.file() + " does not give all of " + names + " on this machine");
            }
            return all;
        }

        @Override
        public void close() {}
    }
}
