package io.foreshard.executor.publish;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.configuration.KafkaConfiguration.SaslMechanism;
import io.foreshard.configuration.KafkaConfiguration.SecurityProtocol;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.KafkaOptions;
import io.foreshard.servers.KafkaServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutboxIT {

    private static final byte[] RECORD = {1};

    @TempDir
    Path folder;

    @Test
    void a_topic_that_is_missing_does_not_hold_up_the_records_of_others() throws Exception {
        try (KafkaServer kafka = KafkaServer.start(folder)) {
            create(kafka);
            Map<String, String> client = Map.of("bootstrap.servers", kafka.bootstrapServers());
            try (Outbox outbox = new Outbox(topicsWithoutPrefix(), client, supervisor())) {
                CompletableFuture<Void> lost = outbox.send(Topic.SHARD_MAP, RECORD, RECORD);
                CompletableFuture<Void> behind = outbox.send(Topic.MIGRATION_EVENTS, RECORD, RECORD);
                behind.get(60, TimeUnit.SECONDS);
                var thrown = assertThrows(ExecutionException.class, () -> lost.get(1, TimeUnit.SECONDS));
                assertTrue(isCausedByMissingTopic(thrown), thrown.toString());
            }
        }
    }

    @Test
    void records_wait_for_a_user_that_is_created_later() throws Exception {
        try (KafkaServer kafka = KafkaServer.start(folder, KafkaOptions.single().withLogin())) {
            create(kafka);
            Map<String, String> client = kafka.loginProperties("executor", "secret");
            try (Outbox outbox = new Outbox(topicsWithoutPrefix(), client, supervisor())) {
                CompletableFuture<Void> event = outbox.send(Topic.MIGRATION_EVENTS, RECORD, RECORD);
                assertThrows(TimeoutException.class, () -> event.get(3, TimeUnit.SECONDS));
                kafka.putUser("executor", "secret");
                event.get(30, TimeUnit.SECONDS);
            }
        }
    }

    private static void create(KafkaServer kafka) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
            TopicCreation.create(
                    admin,
                    Stream.of(Topic.SCHEMAS, Topic.MIGRATION_EVENTS, Topic.DEAD_LETTERS)
                            .map(topic -> new NewTopic(topic.topicName(), 1, (short) 1))
                            .toList());
        }
    }

    private static boolean isCausedByMissingTopic(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnknownTopicOrPartitionException) {
                return true;
            }
        }
        return false;
    }

    private static KafkaConfiguration topicsWithoutPrefix() {
        return new KafkaConfiguration(
                List.of(),
                Map.of(),
                SecurityProtocol.PLAINTEXT,
                SaslMechanism.PLAIN,
                null,
                null,
                null,
                null,
                Map.of(),
                null,
                "",
                null,
                Map.of());
    }

    private static Supervisor supervisor() {
        return new Supervisor(new Resources(), Ticker.SYSTEM, List.of());
    }
}
