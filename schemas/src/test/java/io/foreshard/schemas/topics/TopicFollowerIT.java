package io.foreshard.schemas.topics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.schemas.ChangeKind;
import io.foreshard.schemas.ItemChange;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.servers.Await;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.SharedKafka;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.management.AttributeNotFoundException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

class TopicFollowerIT {

    private static final String TOPIC = "changes";

    @Test
    void reads_partitions_that_are_added_while_it_runs() throws Exception {
        KafkaServer kafka = SharedKafka.get();
        Map<String, Object> properties = Map.of("bootstrap.servers", kafka.bootstrapServers());
        BlockingQueue<String> read = new LinkedBlockingQueue<>();
        try (Admin admin = Admin.create(properties);
                var producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            TopicCreation.create(admin, List.of(new NewTopic(TOPIC, 1, (short) 1)));
            TopicFollower<ItemChange> follower = follower(kafka, read);
            Thread thread = new Thread(follower);
            thread.start();
            byte[] change = RecordCodec.of(ItemChange.class)
                    .encode(ItemChange.newBuilder()
                            .setPartition("eu-1")
                            .setKind(ChangeKind.HEARTBEAT)
                            .setEpoch(0)
                            .setVersion(0)
                            .setSequence(0)
                            .setWatermark(0)
                            .build());
            producer.send(new ProducerRecord<>(TOPIC, 0, null, change)).get();
            assertEquals("eu-1", read.poll(30, TimeUnit.SECONDS));
            admin.createPartitions(Map.of(TOPIC, NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            read.clear();
            producer.send(new ProducerRecord<>(TOPIC, 0, null, change)).get();
            try (var later = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
                later.send(new ProducerRecord<>(TOPIC, 1, null, change)).get();
            }
            for (int i = 0; i < 3; i++) {
                assertEquals("eu-1", read.poll(30, TimeUnit.SECONDS), "record " + i);
            }
            follower.stop();
            thread.join();
        }
    }

    /** A busy machine can only lower the count. */
    @Test
    void a_quiet_topic_is_fetched_less_than_once_per_second() throws Exception {
        String servers = SharedKafka.get().bootstrapServers();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            TopicCreation.create(admin, List.of(new NewTopic("quiet", 1, (short) 1)));
        }
        Map<String, String> client = Map.of("bootstrap.servers", servers, "client.id", "quiet");
        var follower = new TopicFollower<>(
                new TopicFollower.Subject<>(client, "quiet", ItemChange.class, Duration.ZERO),
                SchemaSource.NONE,
                change -> {},
                InstantSource.system());
        long began = System.nanoTime();
        Thread thread = new Thread(follower);
        thread.start();
        try {
            Await.atMost(Duration.ofMinutes(1)).until("three fetches", () -> fetchesOf("quiet") >= 3);
            Duration taken = Duration.ofNanos(System.nanoTime() - began);
            assertTrue(taken.toSeconds() >= 3, taken::toString);
        } finally {
            follower.stop();
            thread.join();
        }
    }

    private static double fetchesOf(String client) throws JMException {
        ObjectName metrics = new ObjectName("kafka.consumer:type=consumer-fetch-manager-metrics,client-id=" + client);
        try {
            return (Double) ManagementFactory.getPlatformMBeanServer().getAttribute(metrics, "fetch-total");
        } catch (InstanceNotFoundException | AttributeNotFoundException notYet) {
            return 0;
        }
    }

    private static TopicFollower<ItemChange> follower(KafkaServer kafka, BlockingQueue<String> read) {
        Map<String, String> client =
                Map.of("bootstrap.servers", kafka.bootstrapServers(), "metadata.max.age.ms", "500");
        return new TopicFollower<>(
                new TopicFollower.Subject<>(client, TOPIC, ItemChange.class, TopicFollower.FROM_THE_BEGINNING),
                SchemaSource.NONE,
                change -> read.add(change.getPartition()),
                InstantSource.system());
    }
}
