package io.foreshard.schemas.topics;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.servers.SharedKafka;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class TopicCreationIT {

    private static Admin admin;

    @BeforeAll
    static void start() {
        admin = Admin.create(Map.of("bootstrap.servers", SharedKafka.get().bootstrapServers()));
    }

    @AfterAll
    static void stop() {
        admin.close();
    }

    @Test
    void a_broker_that_does_not_know_a_topic_yet_is_asked_again() {
        ConfigResource late = new ConfigResource(ConfigResource.Type.TOPIC, "late");
        AtomicInteger requests = new AtomicInteger();
        var settings = TopicCreation.onceKnown(() -> {
            if (requests.incrementAndGet() == 3) {
                var _ = admin.createTopics(List.of(new NewTopic("late", 1, (short) 1)));
            }
            return admin.describeConfigs(List.of(late)).all();
        });
        assertEquals(Set.of(late), settings.keySet());
    }

    @Test
    void a_topic_that_somebody_else_has_created_stays_and_the_others_are_added() throws Exception {
        TopicCreation.create(admin, List.of(new NewTopic("theirs", 2, (short) 1)));
        TopicCreation.create(admin, List.of(new NewTopic("theirs", 1, (short) 1), new NewTopic("ours", 3, (short) 1)));
        var topics =
                admin.describeTopics(List.of("theirs", "ours")).allTopicNames().get();
        assertEquals(2, requireNonNull(topics.get("theirs")).partitions().size());
        assertEquals(3, requireNonNull(topics.get("ours")).partitions().size());
    }
}
