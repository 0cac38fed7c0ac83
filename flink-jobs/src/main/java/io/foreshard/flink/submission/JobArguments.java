package io.foreshard.flink.submission;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.schemas.codec.Topic;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.flink.connector.base.DeliveryGuarantee;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Command line arguments of both jobs; filled by picocli. */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
final class JobArguments {

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "foreshard.yaml")
    Path config = Path.of("foreshard.yaml");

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

    ForeshardConfiguration load() {
        ConfigurationDocument document = ConfigurationDocument.read(config);
        settings.forEach(document::override);
        return document.toConfiguration(System.getenv());
    }
}
