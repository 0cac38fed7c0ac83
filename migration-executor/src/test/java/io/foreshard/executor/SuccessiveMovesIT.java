package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A busy item may have to move again while its last migration only waits. Such a wait gives way. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SuccessiveMovesIT {

    private static final Duration SOON = Duration.ofSeconds(60);

    private TestServers servers;
    private TestClient client;
    private TopicLog<MigrationEvent> events;
    private ExecutorProcess executor;

    @BeforeAll
    void start() throws Exception {
        servers = new TestServers();
        ForeshardConfiguration configuration = servers.document()
                .set("executor.cooldown", Duration.ofMinutes(30))
                .toConfiguration(Map.of());
        TestServers.createTopics(configuration);
        client = new TestClient(configuration);
        client.initialize();
        events = new TopicLog<>(configuration, Topic.MIGRATION_EVENTS, MigrationEvent.class);
        executor = ExecutorProcess.start(configuration, "executor-1", TestServers.EU);
        TestClient.await("ready", SOON, executor::isReady);
    }

    @AfterAll
    void stop() throws Exception {
        executor.drain();
        executor.close();
        events.close();
        client.close();
        servers.close();
    }

    @Test
    void a_move_to_a_third_partition_ends_the_cooldown() {
        ItemId item = new ItemId("traveller", "cart");
        client.put(item, "one");
        List<PartitionId> others = othersThanHomeOf(item);
        String first = client.send(client.request(item, others.get(0)).build());
        awaitState(first, MigrationState.COOLDOWN);

        awaitState(client.send(client.request(item, others.get(1)).build()), MigrationState.COMMITTED);

        awaitState(first, MigrationState.DONE);
        assertEquals(others.get(1), client.home(item).partition());
        assertEquals("one", client.get(item).orElseThrow());
    }

    @Test
    void a_confident_move_to_a_third_partition_ends_a_probation() {
        ItemId item = new ItemId("surprise", "cart");
        client.put(item, "one");
        List<PartitionId> others = othersThanHomeOf(item);
        String first = client.send(client.request(item, others.get(0))
                .setVerdict(Verdict.PROBATION)
                .setDeadline(client.eventMillis(Instant.now().plus(Duration.ofHours(3))))
                .build());
        awaitState(first, MigrationState.SHADOWING);

        awaitState(client.send(client.request(item, others.get(1)).build()), MigrationState.COMMITTED);

        awaitState(first, MigrationState.ABORTED);
        assertEquals(others.get(1), client.home(item).partition());
        assertEquals("one", client.get(item).orElseThrow());
    }

    private List<PartitionId> othersThanHomeOf(ItemId item) {
        PartitionId home = client.home(item).partition();
        return Stream.of("eu-1", "us-1", "ap-1")
                .map(PartitionId::new)
                .filter(partition -> !partition.equals(home))
                .toList();
    }

    private void awaitState(String migration, MigrationState state) {
        TestClient.await(
                migration + " in " + state,
                SOON,
                () -> events.records().stream()
                        .anyMatch(event -> event.getMigrationId().equals(migration) && event.getState() == state));
    }
}
