package io.foreshard.sidecar;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.TimeScale;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.sidecar.policy.FirstHomes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Asks executors to move items that may not stay where they are. Thread-safe. */
final class PolicyMigrations implements FirstHomes.MigrationRequests {

    /** The write that needs it waits for seconds only, and the next one asks again. */
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private final Messaging messaging;
    private final TimeScale timeScale;
    private final InstantSource clock;
    private final RecordCodec<MigrationRequest> codec = RecordCodec.of(MigrationRequest.class);

    /** @param timeScale requests carry event time */
    PolicyMigrations(Messaging messaging, TimeScale timeScale, InstantSource clock) {
        this.messaging = messaging;
        this.timeScale = timeScale;
        this.clock = clock;
    }

    @Override
    public void send(ItemId item, Home from, PartitionId to, String reason, Consumer<Exception> ifFailed) {
        Instant now = clock.instant();
        MigrationRequest request = MigrationRequest.newBuilder()
                .setId("policy-" + UUID.randomUUID())
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setSourcePartition(from.partition().name())
                .setTargetPartition(to.name())
                .setExpectedEpoch(from.epoch())
                .setVerdict(Verdict.CONFIDENT)
                .setTrigger(RequestTrigger.POLICY)
                .setCreatedAt(timeScale.toEventTime(now).toEpochMilli())
                .setDeadline(timeScale.toEventTime(now.plus(DEADLINE)).toEpochMilli())
                .setReason(reason)
                .build();
        String topic = messaging.name(Topic.MIGRATION_REQUESTS);
        var message = new ProducerRecord<>(topic, RecordKeys.ofCustomer(item.customerId()), codec.encode(request));
        var unused = messaging.producer().send(message, (metadata, failure) -> {
            if (failure != null) {
                ifFailed.accept(failure);
            }
        });
    }
}
