package io.foreshard.executor.publish;

import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.core.Region;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicFollower;
import io.foreshard.schemas.topics.TopicHandler;
import java.time.Duration;
import java.time.InstantSource;

/** Reads the events that all executors publish, so that a task learns the outcome of the migrations that it has requested. Thread-safe. */
public final class EventSource {

    private static final Duration LOOKBACK = Duration.ofSeconds(5);

    private final TopicFollower.Subject<MigrationEvent> subject;
    private final SchemaSource schemas;

    public EventSource(KafkaConfiguration kafka, Region region, SchemaSource schemas) {
        this.subject = new TopicFollower.Subject<>(
                kafka.clientProperties(region), kafka.name(Topic.MIGRATION_EVENTS), MigrationEvent.class, LOOKBACK);
        this.schemas = schemas;
    }

    /** Returns a follower that begins a few seconds in the past. The caller runs and stops it. */
    public TopicFollower<MigrationEvent> follower(TopicHandler<MigrationEvent> handler) {
        return new TopicFollower<>(subject, schemas, handler, InstantSource.system());
    }
}
