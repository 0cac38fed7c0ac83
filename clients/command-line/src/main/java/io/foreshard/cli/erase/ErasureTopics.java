package io.foreshard.cli.erase;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.CompactionBound;
import io.foreshard.cli.Deployment;
import io.foreshard.configuration.JsonTopic;
import io.foreshard.core.PartitionId;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.schemas.ChangeKind;
import io.foreshard.schemas.ItemChange;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.MissingRight;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.schemas.topics.ReliableProducer;
import io.foreshard.workflows.erasure.ErasurePlan;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * What an erasure reads and writes in Kafka. For one thread; blocks.
 *
 * @param timeout how long it waits for the sidecars' heartbeats
 */
record ErasureTopics(Deployment deployment, Admin admin, Duration timeout) {

    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(30);

    /** A topic that has got more partitions holds a key in two of them. */
    private record Key(int partition, String text) {}

    /** @throws KafkaException if a topic is missing, or Kafka does not answer */
    void requireAll() {
        List<String> names = Stream.concat(
                        Arrays.stream(Topic.values()).map(deployment::topicName),
                        JsonTopic.enabledIn(deployment.configuration()).stream().map(this::nameOf))
                .toList();
        Set<String> existing = await(admin.listTopics().names(), "Describe");
        names.stream().filter(name -> !existing.contains(name)).findFirst().ifPresent(name -> {
            throw new KafkaException("topic '" + name + "' does not exist; run foreshard init");
        });
    }

    /**
     * Returns for each topic that deletes by time, and may name a customer, how long it keeps a record at most. Kafka deletes whole segments, so that is the
     * retention and the age of a segment together. The time is empty if the topic has no limit.
     */
    Map<String, Optional<Duration>> retention() {
        Stream<String> inAvro = Arrays.stream(Topic.values())
                .filter(topic -> !topic.compacted() && topic != Topic.REGION_ALARMS)
                .map(deployment::topicName);
        // These keep their records after analyzer.jsonTopics is turned off.
        Set<String> existing = await(admin.listTopics().names(), "Describe");
        Stream<String> inJson =
                Arrays.stream(JsonTopic.values()).map(this::nameOf).filter(existing::contains);
        List<ConfigResource> topics = Stream.concat(inAvro, inJson)
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
        Map<String, Optional<Duration>> kept = new TreeMap<>();
        await(admin.describeConfigs(topics).all(), "DescribeConfigs")
                .forEach((topic, settings) -> kept.put(
                        topic.name(),
                        CompactionBound.limit(settings, TopicConfig.RETENTION_MS_CONFIG)
                                .filter(retention -> !isOnlyCompacted(settings))
                                .flatMap(retention -> CompactionBound.limit(settings, TopicConfig.SEGMENT_MS_CONFIG)
                                        .map(retention::plus))));
        return kept;
    }

    private static boolean isOnlyCompacted(Config settings) {
        ConfigEntry policy = settings.get(TopicConfig.CLEANUP_POLICY_CONFIG);
        return policy != null && TopicConfig.CLEANUP_POLICY_COMPACT.equals(policy.value());
    }

    /** Returns the partitions whose publisher has sent a heartbeat beyond the given sequence in time. Kafka then has all changes up to it. */
    Set<PartitionId> awaitPublished(Map<PartitionId, Long> sequences) {
        Set<PartitionId> published = new HashSet<>();
        if (sequences.isEmpty()) {
            return published;
        }
        try (TopicReading changes = reading(Topic.ITEM_CHANGES)) {
            changes.seekToEnd();
            var reader = changes.decoding(
                    ItemChange.class,
                    change -> sequences.forEach((partition, sequence) -> {
                        if (change.getKind() == ChangeKind.HEARTBEAT
                                && change.getPartition().equals(partition.name())
                                && change.getSequence() > sequence) {
                            published.add(partition);
                        }
                    }),
                    unreadable -> {});
            boolean _ = changes.pollUntil(() -> published.size() == sequences.size(), timeout, reader);
        }
        return published;
    }

    /**
     * Takes the customer's items out of {@code shard-map}, and returns how many the topic had. The executor that publishes the map does the same, but it may be
     * stopped, or too far behind to see the removals.
     *
     * @param revision of the erasure; a run that has stalled leaves later entries alone
     */
    int clearShardMap(ErasurePlan plan, long revision) throws InterruptedException {
        if (plan.scope().items().isEmpty()) {
            return 0;
        }
        String customer = plan.scope().customerId();
        String prefix = "i:" + customer + ":";
        Set<String> items = new HashSet<>();
        Map<Key, ConsumerRecord<byte[], byte[]>> present = new HashMap<>();
        try (TopicReading map = reading(Topic.SHARD_MAP)) {
            map.all(record -> {
                String key = record.key() == null ? "" : new String(record.key(), UTF_8);
                if (key.startsWith(prefix) && !plan.rule().tableGroups().containsKey(key.substring(prefix.length()))) {
                    items.add(key);
                    present.put(new Key(record.partition(), key), record);
                }
            });
            present.values().removeIf(last -> last.value() == null);
            RecordCodec<ShardMapChange> codec = RecordCodec.of(ShardMapChange.class, map.schemas());
            send(present.values().stream()
                    .flatMap(last -> removal(last, codec, revision).stream())
                    .toList());
        }
        return items.size();
    }

    /** The jobs act on the record of a removal, and the tombstone after it lets Kafka forget the key. */
    private static List<ProducerRecord<byte[], byte[]>> removal(
            ConsumerRecord<byte[], byte[]> last, RecordCodec<ShardMapChange> codec, long revision) {
        ProducerRecord<byte[], byte[]> tombstone =
                new ProducerRecord<>(last.topic(), last.partition(), last.key(), null);
        if (!(codec.tryDecode(last.value()) instanceof Decoded.Value<ShardMapChange> entry)
                || entry.value().getPartition() == null) {
            return List.of(tombstone);
        }
        if (entry.value().getRevision() > revision) {
            return List.of();
        }
        ShardMapChange removed = ShardMapChange.newBuilder()
                .setScope(MapScope.ITEM)
                .setCustomerId(entry.value().getCustomerId())
                .setItemId(entry.value().getItemId())
                .setEpoch(0)
                .setRevision(revision)
                .build();
        return List.of(
                new ProducerRecord<>(last.topic(), last.partition(), last.key(), codec.encode(removed)), tombstone);
    }

    private void send(List<ProducerRecord<byte[], byte[]>> records) throws InterruptedException {
        if (records.isEmpty()) {
            return;
        }
        try (ReliableProducer producer = new ReliableProducer(
                ProducerSettings.reliable(deployment.kafka()),
                deployment.topicName(Topic.SCHEMAS),
                List.of(deployment.topicName(Topic.SHARD_MAP)))) {
            if (!producer.awaitOpen(OPEN_TIMEOUT)) {
                throw new KafkaException(producer.obstacle());
            }
            records.stream().map(producer::send).toList().forEach(sent -> await(sent, "Write"));
        }
    }

    private String nameOf(JsonTopic topic) {
        return topic.nameIn(deployment.configuration().kafka());
    }

    private TopicReading reading(Topic topic) {
        return new TopicReading(deployment.configuration().kafka(), deployment.region(), topic);
    }

    /** The clients' own timeouts end the wait. */
    private static <T> T await(Future<T> answer, String right) {
        try {
            return answer.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while waiting for Kafka", e);
        } catch (ExecutionException e) {
            throw new KafkaException("Kafka cannot be used: " + MissingRight.explain(e, right), e);
        }
    }
}
