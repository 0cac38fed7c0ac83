package io.foreshard.executor.intake;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.core.TimeScale;
import io.foreshard.executor.publish.DeadLetterPublisher;
import io.foreshard.executor.publish.MigrationReporter;
import io.foreshard.executor.run.StartResult;
import io.foreshard.runtime.Callbacks;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaSource;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds the requests that were received and are neither started nor refused yet. It belongs to the thread of the intake. Other threads deliver results through
 * a queue that never holds more than was received.
 */
public final class RequestQueue {

    private static final Duration AGAIN = Duration.ofMillis(150);

    /** A request that waits for another migration of its item is tried again after this time. */
    private static final Duration AFTER_ANOTHER = Duration.ofSeconds(1);

    /** Requests for busy partitions may fill the queue to this many times its normal size. */
    private static final int BLOCKED_BACKLOG_FACTOR = 32;

    /** Waiting requests are judged at this interval, because they may have expired. */
    private static final Duration JUDGE_EVERY = Duration.ofMillis(500);

    /** An answer that Kafka has refused is sent again only later, because a missing right or topic does not appear immediately. */
    private static final Executor ANSWER_AGAIN =
            CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS, Thread::startVirtualThread);

    private final RequestStarter starter;
    private final MigrationReporter reporter;
    private final DeadLetterPublisher deadLetterPublisher;
    private final RequestRules rules;
    private final TimeScale scale;
    private final String incarnation;
    private final BooleanSupplier ready;
    private final RecordCodec<MigrationRequest> codec;
    private final OffsetTracker offsets = new OffsetTracker();
    private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();
    private final InstantSource clock = InstantSource.system();
    private List<IncomingRequest> waiting = new ArrayList<>();
    private int blocked;
    private Instant judgedAt = Instant.MIN;

    /**
     * @param incarnation the name of this process in the records that it claims
     * @param ready whether requests may be judged yet
     */
    public RequestQueue(
            ForeshardConfiguration configuration,
            String incarnation,
            RequestStarter starter,
            MigrationReporter reporter,
            DeadLetterPublisher deadLetterPublisher,
            SchemaSource schemas,
            BooleanSupplier ready) {
        this.starter = starter;
        this.reporter = reporter;
        this.deadLetterPublisher = deadLetterPublisher;
        this.ready = ready;
        this.scale = configuration.timeScale();
        this.rules = new RequestRules(configuration.toTopology(), configuration.controlGroup(), scale);
        this.incarnation = incarnation;
        this.codec = RecordCodec.of(MigrationRequest.class, schemas);
    }

    /** Returns whether requests wait for a slot, for the end of a pause, or for another try. */
    boolean isWorking() {
        return !waiting.isEmpty();
    }

    /** Returns whether the intake should stop receiving. Requests for busy partitions hardly count, so that they do not starve the requests behind them. */
    boolean isFull(int normalSize) {
        return waiting.size() - blocked >= normalSize || waiting.size() >= BLOCKED_BACKLOG_FACTOR * normalSize;
    }

    OffsetTracker offsets() {
        return offsets;
    }

    void received(ConsumerRecord<byte[], byte[]> record) {
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        offsets.received(partition, record.offset());
        Decoded<MigrationRequest> decoded = codec.tryDecode(record.value(), record.headers());
        decoded.ifDecodedOrElse(
                request -> received(partition, record.offset(), request),
                rejected -> settle(
                        () -> deadLetterPublisher.add(record, rejected.reason(), rejected.detail()),
                        partition,
                        record.offset()));
    }

    private void received(TopicPartition partition, long offset, MigrationRequest request) {
        Optional<RequestRefusal> refusal = rules.refusalOfForm(request);
        if (refusal.isPresent()) {
            RequestRefusal why = refusal.get();
            settle(() -> reporter.refused(request, why.cause().name(), why.detail()), partition, offset);
            return;
        }
        waiting.add(new IncomingRequest(
                partition,
                offset,
                RequestRules.parse(request).orElseThrow(),
                new PartitionId(request.getSourcePartition()),
                new PartitionId(request.getTargetPartition()),
                request,
                Instant.MIN,
                Optional.empty()));
    }

    /** Starts or refuses the requests whose turn has come, and takes in the results of earlier ones. */
    void work() {
        takeResults();
        // The poll that brings the first partitions may bring requests, too.
        if (!ready.getAsBoolean()) {
            return;
        }
        Instant now = clock.instant();
        List<IncomingRequest> before = waiting;
        waiting = new ArrayList<>();
        int free = starter.free();
        boolean judgeAll = !now.isBefore(judgedAt.plus(JUDGE_EVERY));
        judgedAt = judgeAll ? now : judgedAt;
        blocked = 0;
        for (IncomingRequest incoming : before) {
            boolean early = now.isBefore(incoming.notBefore());
            boolean hasPlace = starter.hasPlace(incoming);
            boolean hasTurn = !early && free > 0 && hasPlace;
            if (!early && (hasTurn || judgeAll) && refused(incoming, now)) {
                continue;
            }
            if (!hasTurn || starter.isPaused(incoming)) {
                waiting.add(early || hasTurn ? incoming : starter.held(incoming));
                blocked += hasPlace ? 0 : 1;
            } else {
                free--;
                start(incoming, now);
            }
        }
    }

    /** Takes only the results that are there now, so that an answer that fails immediately cannot keep this loop running. */
    private void takeResults() {
        for (int left = results.size(); left > 0; left--) {
            results.remove().run();
        }
    }

    private boolean refused(IncomingRequest incoming, Instant now) {
        RequestRules.Facts facts = starter.factsOf(incoming);
        Optional<RequestRefusal> refusal = rules.refusal(incoming.request(), incoming.item(), facts, now);
        refusal.ifPresent(found -> refuse(incoming, found.cause().name(), found.detail()));
        return refusal.isPresent();
    }

    private void start(IncomingRequest incoming, Instant now) {
        Consumer<StartResult> answer = result -> results.add(() -> started(incoming, result));
        starter.start(incoming, () -> incoming.toRecord(incarnation, scale, now), answer);
    }

    private void started(IncomingRequest incoming, StartResult result) {
        switch (result.kind()) {
            case REGISTERED, REPEATED -> offsets.done(incoming.partition(), incoming.offset());
            case REFUSED -> {
                if (incoming.isPatient() && result.isInProgress()) {
                    waiting.add(incoming.after(clock.instant().plus(AFTER_ANOTHER)));
                } else {
                    refuse(incoming, result.cause(), result.detail());
                }
            }
            case LATER -> waiting.add(incoming.after(clock.instant().plus(AGAIN)));
        }
    }

    private void refuse(IncomingRequest incoming, String cause, String detail) {
        settle(() -> reporter.refused(incoming.request(), cause, detail), incoming.partition(), incoming.offset());
    }

    /** Sends an answer, and repeats it until it is in Kafka. Only then does the request's offset count as done. */
    private void settle(Supplier<CompletableFuture<Void>> answer, TopicPartition partition, long offset) {
        Callbacks.whenDone(answer.get(), (sent, failure) -> {
            if (failure == null) {
                results.add(() -> offsets.done(partition, offset));
            } else {
                ANSWER_AGAIN.execute(() -> results.add(() -> settle(answer, partition, offset)));
            }
        });
    }

    /** Forgets all requests after the consumer is gone. Kafka delivers the uncommitted ones again. */
    void forgetAll() {
        offsets.forgetAll();
        waiting.clear();
        blocked = 0;
    }

    /** Forgets the requests of partitions that now belong to another executor, which gets them again. */
    void forget(Collection<TopicPartition> partitions) {
        offsets.forget(partitions);
        waiting.removeIf(incoming -> partitions.contains(incoming.partition()));
    }
}
