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
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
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
import org.junit.jupiter.api.io.TempDir;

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
            byte[] change = changeOf("eu-1");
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

    /** A producer that has kept a record during the outage delivers it with its old time, here before the follower is back. */
    @Test
    void reads_the_records_of_an_outage_if_the_handler_needs_every_one(@TempDir Path folder) throws Exception {
        try (KafkaServer kafka = KafkaServer.start(folder)) {
            Map<String, String> client = Map.of("bootstrap.servers", kafka.bootstrapServers());
            try (Admin admin = Admin.create(Map.copyOf(client))) {
                TopicCreation.create(admin, List.of(new NewTopic(TOPIC, 2, (short) 1)));
            }
            sendOld(client, 1, "before the start");
            EveryRecord handler = new EveryRecord();
            var follower = new TopicFollower<>(
                    new TopicFollower.Subject<>(client, TOPIC, ItemChange.class, Duration.ofSeconds(5)),
                    SchemaSource.NONE,
                    handler,
                    InstantSource.system());
            CompletableFuture<Boolean> failed = new CompletableFuture<>();
            CompletableFuture<Boolean> delivered = new CompletableFuture<>();
            Thread thread = new Thread(() -> follower.runObserved(() -> {}, () -> {
                failed.complete(true);
                delivered.join();
            }));
            thread.start();
            try {
                handler.following.get(1, TimeUnit.MINUTES);
                sendOld(client, 0, "before the outage");
                assertEquals("before the outage", handler.read.poll(30, TimeUnit.SECONDS));

                kafka.kill();
                failed.get(1, TimeUnit.MINUTES);
                kafka.restart();
                sendOld(client, 0, "kept for a partition that was read");
                sendOld(client, 1, "kept for a quiet partition");
                delivered.complete(true);

                Await.atMost(Duration.ofSeconds(30)).until("both records", () -> handler.read.size() >= 2);
                assertEquals(
                        List.of("kept for a partition that was read", "kept for a quiet partition"),
                        handler.read.stream().sorted().toList());
            } finally {
                delivered.complete(true);
                follower.stop();
                thread.join();
            }
        }
    }

    private static final class EveryRecord implements TopicHandler<ItemChange> {

        private final BlockingQueue<String> read = new LinkedBlockingQueue<>();
        private final CompletableFuture<Boolean> following = new CompletableFuture<>();

        @Override
        public boolean needsEveryRecord() {
            return true;
        }

        @Override
        public void accept(ItemChange change) {
            read.add(change.getPartition());
        }

        @Override
        public void caughtUp() {
            following.complete(true);
        }
    }

    private static void sendOld(Map<String, String> client, int partition, String label) throws Exception {
        long time = Instant.now().minus(Duration.ofMinutes(1)).toEpochMilli();
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>copyOf(client), new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>(TOPIC, partition, time, null, changeOf(label)))
                    .get();
        }
    }

    private static byte[] changeOf(String partition) {
        return RecordCodec.of(ItemChange.class)
                .encode(ItemChange.newBuilder()
                        .setPartition(partition)
                        .setKind(ChangeKind.HEARTBEAT)
                        .setEpoch(0)
                        .setVersion(0)
                        .setSequence(0)
                        .setWatermark(0)
                        .build());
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
