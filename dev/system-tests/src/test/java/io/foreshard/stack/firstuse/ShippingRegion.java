package io.foreshard.stack.firstuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.schemas.topics.TopicFollower;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.NginxServer;
import io.foreshard.servers.Programs;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The nginx of one region, and an rsyslog that sends its log to Kafka with the unchanged file of {@code examples/shipping}. Not thread-safe. */
final class ShippingRegion implements AutoCloseable {

    static final Path EXAMPLE = Release.CURRENT.project().resolve("examples/shipping");

    /** {@code scripts/test --release} unpacks Debian's packages here, so that the machine keeps its own logger. */
    private static final Path RSYSLOG = Release.CURRENT.project().resolve("target/rsyslog");

    private final NginxServer nginx;
    private final ChildProcess.Spec rsyslog;
    private ChildProcess shipper;

    ShippingRegion(LocalStack stack, Region region, Duration batch, Path folder) throws IOException {
        List<String> command = command();
        Map<String, String> client = stack.configuration().kafka().clientProperties(region);
        String topic = "nginx-" + region;
        this.nginx = NginxServer.start(folder);
        this.rsyslog = ChildProcess.Spec.of("rsyslog of " + region, command, folder, folder.resolve("rsyslog.log"))
                .withStop("TERM", Duration.ofMinutes(1))
                .withEnvironment(Map.of(
                        "ACCESS_LOG", nginx.accessLog().toString(),
                        "KAFKA", String.valueOf(client.get("bootstrap.servers")),
                        "TOPIC", topic,
                        "BATCH_SECONDS", Long.toString(batch.toSeconds()),
                        "STATE_FOLDER", folder.toString()));
        // rsyslog reads the file once as it starts. A line without a customer shows when that is over, so that the
        // first batch of the traffic is a whole one.
        assertEquals(200, nginx.get("/", "192.0.2.7"));
        this.shipper = ChildProcess.start(rsyslog);
        awaitFirstRecord(client, topic);
    }

    private static void awaitFirstRecord(Map<String, String> client, String topic) {
        try (var consumer = new KafkaConsumer<>(
                TopicFollower.properties(client), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = TopicFollower.partitions(consumer, topic);
            Await.atMost(Duration.ofMinutes(1))
                    .until(
                            "the first line in " + topic,
                            () -> consumer.endOffsets(partitions).values().stream()
                                    .anyMatch(end -> end > 0));
        }
    }

    private static List<String> command() throws IOException {
        Path program = RSYSLOG.resolve("usr/sbin/rsyslogd");
        assertTrue(Files.isExecutable(program), program + " is missing; scripts/test --release puts it there");
        try (Stream<Path> files = Files.walk(RSYSLOG)) {
            Path module = files.filter(file -> file.endsWith("omkafka.so"))
                    .findFirst()
                    .orElseThrow();
            String configuration = EXAMPLE.resolve("rsyslog.conf").toString();
            return List.of(
                    Programs.require(program.toString(), "rsyslog").toString(),
                    "-n",
                    "-iNONE",
                    "-f",
                    configuration,
                    "-M",
                    module.getParent() + "/");
        }
    }

    void request(String customer) {
        assertEquals(200, nginx.get(pathOf(customer), "192.0.2.7"));
    }

    /** Counts in nginx's own file, to which it appends a line just after it has answered. */
    long linesOf(String customer) {
        return nginx.accessLines().stream()
                .filter(line -> line.contains(pathOf(customer)))
                .count();
    }

    private static String pathOf(String customer) {
        return "/tenants/" + customer + "/cart";
    }

    void stopShipper() {
        shipper.stop();
        assertEquals(0, shipper.exitCode());
    }

    void startShipper() {
        shipper = ChildProcess.start(rsyslog);
    }

    @Override
    public void close() {
        shipper.close();
        nginx.close();
    }
}
