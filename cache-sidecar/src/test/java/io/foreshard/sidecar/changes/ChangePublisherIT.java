package io.foreshard.sidecar.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.schemas.topics.ReliableProducer;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.SharedKafka;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ChangePublisherIT {

    private static final PublishingPace PACE = PublishingPace.of(Duration.ofSeconds(5));

    private final AtomicInteger trims = new AtomicInteger();
    private Instant now = Instant.EPOCH;

    /** Has just been restored, and is not ready to change anything when it is asked first. */
    private PartitionStore restored() {
        ChangeLogPage empty = new ChangeLogPage(List.of(), 0, 1000, false, 0, "restored");
        return (PartitionStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PartitionStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("trim") && trims.incrementAndGet() == 1) {
                        throw new StoreException(StoreException.Code.UNREACHABLE, "it is starting", null);
                    }
                    return switch (method.getName()) {
                        case "id" -> new PartitionId("eu-1");
                        case "changesSince" -> empty;
                        default -> null;
                    };
                });
    }

    @BeforeAll
    static void createTopics() throws Exception {
        try (Admin admin = Admin.create(Map.copyOf(client()))) {
            TopicCreation.create(
                    admin, List.of(new NewTopic("schemas", 1, (short) 1), new NewTopic("changes", 1, (short) 1)));
        }
    }

    private static Map<String, String> client() {
        return Map.of("bootstrap.servers", SharedKafka.get().bootstrapServers());
    }

    private static ReliableProducer producer() throws InterruptedException {
        var producer = new ReliableProducer(client(), "schemas", List.of("changes"));
        assertTrue(producer.awaitOpen(Duration.ofSeconds(30)));
        return producer;
    }

    @Test
    void deletesWhatAnotherServerHasLeftUntilThatIsDone() throws Exception {
        try (ReliableProducer producer = producer()) {
            ChangePublisher publisher = new ChangePublisher(restored(), producer, "changes", () -> now);

            assertThrows(StoreException.class, () -> publisher.publish(PACE));
            for (int i = 0; i < 3; i++) {
                publisher.publish(PACE);
            }

            assertEquals(2, trims.get());
        }
    }

    @Test
    void trimsAnIdleLogEveryTenSecondsAndKeepsAMinute() throws Exception {
        assertEquals(List.of(0L, 0L, 0L, 0L, 0L, 0L, 0L, 9L, 19L), trimmedWithin(80, 0));
    }

    @Test
    void trimsABusyLogAsSoonAsAPageIsDue() throws Exception {
        assertEquals(List.of(0L, 0L, 0L, 0L, 0L, 0L, 0L, 4L, 8L), trimmedWithin(70, 250));
    }

    /** Publishes once per second from a log whose position is that second, and returns the positions of the trims. */
    private List<Long> trimmedWithin(int seconds, int changesPerSecond) throws InterruptedException {
        List<Long> positions = new ArrayList<>();
        var entry = new ChangeLogPage.Entry(0, ChangeLogPage.Kind.WRITE, new ItemId("ada", "cart"), 1, 1);
        PartitionStore store = (PartitionStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionStore.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "id" -> new PartitionId("eu-1");
                    case "trim" -> positions.add((Long) arguments[0]);
                    default ->
                        new ChangeLogPage(
                                Collections.nCopies(changesPerSecond, entry),
                                now.getEpochSecond(),
                                now.toEpochMilli(),
                                false,
                                0,
                                "one");
                });
        try (ReliableProducer producer = producer()) {
            ChangePublisher publisher = new ChangePublisher(store, producer, "changes", () -> now);
            for (int second = 0; second <= seconds; second++) {
                now = Instant.ofEpochSecond(second);
                publisher.publish(PACE);
            }
        }
        return positions;
    }
}
