package io.foreshard.sidecar.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.schemas.topics.ReliableProducer;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.SharedKafka;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;

class ChangePublisherIT {

    private final AtomicInteger trims = new AtomicInteger();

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

    @Test
    void deletesWhatAnotherServerHasLeftUntilThatIsDone() throws Exception {
        KafkaServer kafka = SharedKafka.get();
        Map<String, String> client = Map.of("bootstrap.servers", kafka.bootstrapServers());
        try (Admin admin = Admin.create(Map.copyOf(client))) {
            TopicCreation.create(
                    admin, List.of(new NewTopic("schemas", 1, (short) 1), new NewTopic("changes", 1, (short) 1)));
        }
        try (ReliableProducer producer = new ReliableProducer(client, "schemas", List.of("changes"))) {
            assertTrue(producer.awaitOpen(Duration.ofSeconds(30)));
            ChangePublisher publisher = new ChangePublisher(restored(), producer, "changes", InstantSource.system());
            assertThrows(StoreException.class, publisher::publish);
            for (int i = 0; i < 3; i++) {
                publisher.publish();
            }
            assertEquals(2, trims.get());
        }
    }
}
