package io.foreshard.benchmarks.migration;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.moves.OutcomeRules;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.stack.TopicTail;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Asks for migrations as the planner does, and follows their events. Thread-safe. */
final class Moves implements AutoCloseable {

    private static final Duration DEADLINE = Duration.ofMinutes(30);

    private final ForeshardConfiguration configuration;
    private final KafkaProducer<byte[], byte[]> producer;
    private final TopicTail<MigrationEvent> tail;
    private final RecordCodec<MigrationRequest> requests = RecordCodec.of(MigrationRequest.class);
    private final Map<String, Move> moves = new ConcurrentHashMap<>();

    /** A migration by its events so far. Written by the thread that reads them. */
    static final class Move {
        final ItemId item;
        volatile boolean committed;
        /** How long writes were frozen, by its executor; 0 before that is known. */
        final AtomicLong pauseMicros = new AtomicLong();
        /** Why it was refused or aborted, else empty. */
        volatile String refusal = "";
        /** Clock time at which it failed, or only its cooldown was left; 0 before. */
        volatile long endedMillis;

        Move(ItemId item) {
            this.item = item;
        }

        boolean ended() {
            return endedMillis > 0;
        }

        private Move follow(MigrationEvent event) {
            pauseMicros.accumulateAndGet(event.getPauseMicros(), Math::max);
            committed |= event.getOutcome() == MoveOutcome.MOVED;
            if (event.getState() == MigrationState.COOLDOWN) {
                endedMillis = event.getTimestamp();
            } else if (OutcomeRules.endsWithoutMove(event)) {
                refusal = event.getOutcome() + " " + event.getCause() + " " + event.getDetail();
                endedMillis = event.getTimestamp();
            }
            return this;
        }
    }

    Moves(ForeshardConfiguration configuration) {
        this.configuration = configuration;
        producer = new KafkaProducer<>(
                ProducerSettings.reliable(configuration.kafka().clientProperties(Deployment.REGION)),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        tail = new TopicTail<>(
                configuration,
                // Few large answers: what follows the events must not take the cores from what is measured.
                Map.of(ConsumerConfig.FETCH_MIN_BYTES_CONFIG, "1048576", ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, "50"),
                Topic.MIGRATION_EVENTS,
                MigrationEvent.class,
                event -> moves.computeIfPresent(event.getMigrationId(), (id, move) -> move.follow(event)));
    }

    /** Asks for a move to the other one of the two partitions. */
    Move ask(ItemId item, Home from) {
        PartitionId target = from.partition().equals(Deployment.NEAR) ? Deployment.FAR : Deployment.NEAR;
        String id = "bench-" + UUID.randomUUID();
        Move move = new Move(item);
        moves.put(id, move);
        long now = System.currentTimeMillis();
        MigrationRequest request = MigrationRequest.newBuilder()
                .setId(id)
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setSourcePartition(from.partition().name())
                .setTargetPartition(target.name())
                .setExpectedEpoch(from.epoch())
                .setVerdict(Verdict.CONFIDENT)
                .setTrigger(RequestTrigger.OPERATOR)
                .setCreatedAt(configuration.timeScale().toEventMillis(now))
                .setDeadline(configuration.timeScale().toEventMillis(now + DEADLINE.toMillis()))
                .build();
        var _ = producer.send(new ProducerRecord<>(
                configuration.kafka().name(Topic.MIGRATION_REQUESTS),
                RecordKeys.ofCustomer(item.customerId()),
                requests.encode(request)));
        return move;
    }

    @Override
    public void close() {
        tail.close();
        producer.close(Duration.ofSeconds(2));
    }
}
