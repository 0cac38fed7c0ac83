package io.foreshard.flink.submission;

import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.flink.topics.LocalSecrets;
import io.foreshard.schemas.codec.Topic;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Command line arguments of both jobs; filled by picocli. */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
final class JobArguments {

    private static final Pattern CONFIG_ARGUMENT = Pattern.compile(" --config[ =](\\S+)");

    @Option(
            names = {"--config", "--foreshard-config"},
            paramLabel = "FILE",
            description =
                    "foreshard.yaml; default: the variable FORESHARD_CONFIG. If Kafka needs a secret, all machines of Flink need this file and the secret at the same paths.")
    @Nullable
    Path config;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description =
                    "Set an option of foreshard.yaml; may be repeated. Environment variables have priority. Not for passwords:"
                            + " Flink shows its arguments.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--delivery",
            paramLabel = "HOW",
            defaultValue = "at-least-once",
            converter = DeliveryConverter.class,
            description =
                    "How results are written: at-least-once (immediately; readers drop repeats by id) or exactly-once"
                            + " (in transactions, one checkpoint later). Default: ${DEFAULT-VALUE}.")
    DeliveryGuarantee delivery = DeliveryGuarantee.AT_LEAST_ONCE;

    @Option(names = "--plan", description = "Print the job's graph as JSON and do not run it.")
    boolean plan;

    /** A source may use as many slots as its topic has partitions, whatever foreshard.yaml says of them. */
    void takePartitions(KafkaConfiguration kafka, Map<String, Integer> found) {
        for (Topic topic : Topic.values()) {
            Integer partitions = found.get(kafka.name(topic));
            if (partitions != null) {
                settings.put("kafka.topics." + topic.topicName() + ".partitions", partitions.toString());
            }
        }
    }

    LocalSecrets source() {
        return new LocalSecrets(file().toAbsolutePath().toString(), settings);
    }

    private Path file() {
        if (config != null) {
            return config;
        }
        // Flink's standalone-job takes --config for an abbreviation of its own --configDir, and does not pass it on.
        return CONFIG_ARGUMENT
                .matcher(System.getProperty("sun.java.command", ""))
                .results()
                .map(argument -> argument.group(1))
                .findFirst()
                .or(() -> Optional.ofNullable(System.getenv("FORESHARD_CONFIG")).filter(name -> !name.isEmpty()))
                .map(Path::of)
                .orElseThrow(() -> new JobRefusedException(
                        "no configuration: give --config FILE, or set the variable FORESHARD_CONFIG"));
    }
}
