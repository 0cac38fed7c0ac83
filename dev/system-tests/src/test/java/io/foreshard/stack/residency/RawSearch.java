package io.foreshard.stack.residency;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.core.Region;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Programs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import redis.clients.jedis.Jedis;

/**
 * Everything that the servers of a deployment hold, read with their own tools and none of Foreshard's: a line for each row of {@code pg_dump}, each element of a
 * key in Redis, each key of etcd, and the last record of each key in the compacted topics. Every line begins with its place.
 */
record RawSearch(List<String> lines) {

    private static final Region FROM = new Region("us");
    private static final Pattern COPY = Pattern.compile("^COPY (\\S+) .*");

    /** PostgreSQL prints bytes in hexadecimal, and the fields of a hash are hexadecimal strings in JSON. */
    private static final Pattern HEX = Pattern.compile("(?:\\\\\\\\x|\")((?:[0-9a-f]{2})+)");

    static RawSearch of(ForeshardConfiguration configuration, int etcdPort) throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        for (PartitionConfiguration partition : configuration.partitions().values()) {
            if (partition.id().name().endsWith("redis")) {
                redis(partition.id().name(), partition.endpointFrom(FROM), lines);
            } else {
                postgres(partition, lines);
            }
        }
        configuration.caches().forEach((region, cache) -> redis("cache-" + region, cache.endpointFrom(FROM), lines));
        etcd(etcdPort, lines);
        compactedTopics(configuration, lines);
        return new RawSearch(lines);
    }

    List<String> find(String text) {
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    /** The place and the table or key of each line that has the text, sorted. */
    List<String> places(String text) {
        return find(text).stream()
                .map(line -> line.substring(0, line.indexOf(" | ")))
                .sorted()
                .toList();
    }

    private static void postgres(PartitionConfiguration partition, List<String> lines) {
        Endpoint endpoint = partition.endpointFrom(FROM);
        String address = "host=%s port=%d dbname=%s user=%s password='%s'"
                .formatted(
                        endpoint.host(),
                        endpoint.port(),
                        partition.database(),
                        partition.user().orElseThrow(),
                        partition.password().map(secret -> secret.value()).orElse(""));
        Programs.Result dump =
                Programs.run(List.of(Programs.requirePostgres("pg_dump").toString(), "--data-only", address));
        assertEquals(0, dump.exitCode(), dump.output());
        String table = "";
        for (String line : dump.output().lines().toList()) {
            Matcher copy = COPY.matcher(line);
            table = copy.matches() ? copy.group(1) : table;
            String decoded = HEX.matcher(line)
                    .replaceAll(hex -> Matcher.quoteReplacement(
                            hex.group() + "=" + new String(HexFormat.of().parseHex(hex.group(1)), ISO_8859_1)));
            lines.add(partition.id() + " " + table + " | " + decoded);
        }
    }

    /** It reads each key by its type, because {@code DUMP} compresses. */
    private static void redis(String place, Endpoint endpoint, List<String> lines) {
        try (Jedis redis = new Jedis(endpoint.host(), endpoint.port(), 30_000)) {
            for (String key : redis.keys("*")) {
                List<?> elements = switch (redis.type(key)) {
                    case "string" -> List.of(String.valueOf(redis.get(key)));
                    case "hash" -> List.of(redis.hgetAll(key));
                    case "zset" -> redis.zrange(key, 0, -1);
                    case "stream" -> redis.xrange(key, "-", "+");
                    case "none" -> List.of();
                    default -> throw new AssertionError("the type of " + key + " is not searched");
                };
                elements.forEach(element -> lines.add(place + " " + key + " | " + element));
            }
        }
    }

    private static void etcd(int port, List<String> lines) throws IOException, InterruptedException {
        HttpRequest everything = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/range"))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\": \"AA==\", \"range_end\": \"AA==\"}"))
                .build();
        HttpResponse<String> answer = HttpClient.newHttpClient().send(everything, HttpResponse.BodyHandlers.ofString());
        assertEquals(200, answer.statusCode(), answer.body());
        for (JsonNode entry : new ObjectMapper().readTree(answer.body()).path("kvs")) {
            String key = base64(entry.path("key")).replaceFirst("/\\d{3}/", "/BUCKET/");
            lines.add("etcd " + key + " | " + base64(entry.path("value")));
        }
    }

    private static String base64(JsonNode text) {
        return new String(Base64.getDecoder().decode(text.asText()), UTF_8);
    }

    private static void compactedTopics(ForeshardConfiguration configuration, List<String> lines) {
        Map<String, Object> properties = new HashMap<>(configuration.kafka().clientProperties(FROM));
        Map<String, String> last = new TreeMap<>();
        try (var consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = new ArrayList<>();
            for (Topic topic : Topic.values()) {
                if (topic.compacted() && topic != Topic.SCHEMAS) {
                    consumer.partitionsFor(configuration.kafka().name(topic))
                            .forEach(one -> partitions.add(new TopicPartition(one.topic(), one.partition())));
                }
            }
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    String topic = record.topic()
                            .substring(configuration.kafka().topicPrefix().length());
                    String key = topic + " " + new String(record.key(), UTF_8);
                    if (record.value() == null) {
                        last.remove(key);
                    } else {
                        last.put(key, new String(record.value(), ISO_8859_1));
                    }
                }
            }
        }
        last.forEach((key, value) -> lines.add(key + " | " + value));
    }
}
