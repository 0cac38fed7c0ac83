package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.executor.publish.EventSource;
import io.foreshard.executor.publish.Outbox;
import io.foreshard.executor.residency.MandatoryMigrations;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.codec.SchemaSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An outcome that is missed holds an evacuation up for minutes. {@code TopicFollowerIT} shows that a handler which asks for every record misses none. */
class MandatoryMigrationsIT {

    @Test
    void it_follows_the_events_and_asks_for_those_of_an_outage_too() throws Exception {
        try (TestServers servers = new TestServers();
                Resources resources = new Resources()) {
            ForeshardConfiguration configuration = servers.document().toConfiguration(Map.of());
            TestServers.createTopics(configuration);
            MandatoryMigrations migrations = start(configuration, resources);

            assertTrue(migrations.awaitEvents());
            assertTrue(migrations.needsEveryRecord());
        }
    }

    private static MandatoryMigrations start(ForeshardConfiguration configuration, Resources resources) {
        Supervisor supervisor = new Supervisor(resources, Ticker.SYSTEM, List.of());
        var session =
                new EtcdSession(configuration, ExecutorIdentity.ofThisStart("executor-1", TestServers.EU), resources);
        Outbox outbox = resources.add(
                new Outbox(configuration.kafka(), configuration.kafka().clientProperties(TestServers.EU), supervisor));
        var events = new EventSource(configuration.kafka(), TestServers.EU, SchemaSource.NONE);
        return resources.add(
                new MandatoryMigrations(session.plane().map(), outbox, () -> 1, events, configuration.timeScale()));
    }
}
