package io.foreshard.executor.residency;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.TimeScale;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.executor.publish.EventSource;
import io.foreshard.executor.publish.Outbox;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.moves.OutcomeRules;
import io.foreshard.schemas.topics.TopicFollower;
import io.foreshard.schemas.topics.TopicHandler;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * The migrations that an executor itself demands: requests them on the topic that all executors share, and counts them as under way until an event says how they
 * went. Thread-safe; only the methods that wait block.
 */
public final class MandatoryMigrations implements TopicHandler<MigrationEvent>, RelocationRunner.Migrations {

    private static final Duration DEADLINE = Duration.ofMinutes(5);

    /** After the deadline an executor has refused or aborted it. */
    private static final Duration NO_ANSWER = DEADLINE.plusMinutes(1);

    /** Each asks etcd for one home at a time. */
    private static final int LOOK_UPS = 16;

    /** Part of what the executors work on at a time, so that the planner's moves have their turn. */
    private static final double SHARE = 0.25;

    private static final Duration EVENTS_TIMEOUT = Duration.ofSeconds(20);
    private static final long POLL_MILLIS = 20;

    private final ShardMap map;
    private final Outbox outbox;
    private final IntSupplier capacity;
    private final TopicFollower<MigrationEvent> events;
    private final Thread follower;
    private final MoveRequests requests;
    private final InstantSource clock = InstantSource.system();
    private final RecordCodec<MigrationRequest> codec = RecordCodec.of(MigrationRequest.class);
    private final ExecutorService lookUps =
            Executors.newFixedThreadPool(LOOK_UPS, DaemonThreads.named("policy-look-up"));
    private final Map<String, Instant> underWay = new ConcurrentHashMap<>();
    private final Map<String, Long> failures = new ConcurrentHashMap<>();
    private final AtomicLong moved = new AtomicLong();
    private final CountDownLatch following = new CountDownLatch(1);

    /**
     * Begins to follow the events.
     *
     * @param capacity how many migrations all executors together work on at a time
     */
    public MandatoryMigrations(
            ShardMap map, Outbox outbox, IntSupplier capacity, EventSource eventSource, TimeScale timeScale) {
        this.map = map;
        this.outbox = outbox;
        this.capacity = capacity;
        this.requests = new MoveRequests(timeScale, clock, DEADLINE);
        this.events = eventSource.follower(this);
        this.follower = DaemonThreads.start("demanded-events", events);
    }

    /** Waits until the events of what is requested from now on will be seen; returns whether they will. */
    @Override
    public boolean awaitEvents() throws InterruptedException {
        return following.await(EVENTS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Waits until a further request is within the share of the executors' limit; returns false once the caller no longer continues. */
    @Override
    public boolean awaitRoom(BooleanSupplier continues) throws InterruptedException {
        return await(Math.max(1, (int) (SHARE * capacity.getAsInt())), continues);
    }

    /** Waits until all have committed or failed, for as long as the caller continues. */
    @Override
    public void awaitAll(BooleanSupplier continues) throws InterruptedException {
        var _ = await(1, continues);
    }

    private boolean await(int fewerThan, BooleanSupplier continues) throws InterruptedException {
        while (continues.getAsBoolean()) {
            if (underWay() < fewerThan) {
                return true;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return false;
    }

    private int underWay() {
        Instant lost = clock.instant().minus(NO_ANSWER);
        underWay.forEach((id, since) -> {
            if (since.isBefore(lost)) {
                failed(id, "no executor has answered");
            }
        });
        return underWay.size();
    }

    /** How many were not moved, by the reason. */
    @Override
    public Map<String, Long> failures() {
        return Map.copyOf(failures);
    }

    /** How many have committed. */
    @Override
    public long moved() {
        return moved.get();
    }

    /** Has no effect if the map names another home than the source. */
    @Override
    public void request(Relocation.Wanted move) {
        request(move, /* keysAtHome= */ false);
    }

    @Override
    public void requestKeysAtHome(Relocation.Wanted move) {
        request(move, /* keysAtHome= */ true);
    }

    private void request(Relocation.Wanted move, boolean keysAtHome) {
        String id = MoveRequests.newId(move.trigger());
        underWay.put(id, clock.instant());
        lookUps.execute(() -> send(id, move, keysAtHome));
    }

    private void send(String id, Relocation.Wanted move, boolean keysAtHome) {
        try {
            Home home = keysAtHome
                    ? map.homeOfCustomer(move.item().customerId())
                    : map.locate(move.item()).home();
            if (!home.partition().equals(move.source())) {
                underWay.remove(id);
                return;
            }
            MigrationRequest request = requests.of(move.trigger(), move.item(), home, move.target(), move.reason())
                    .setId(id)
                    .setKeysAtHome(keysAtHome)
                    .build();
            byte[] key = RecordKeys.ofCustomer(request.getCustomerId());
            Callbacks.whenDone(outbox.send(Topic.MIGRATION_REQUESTS, key, codec.encode(request)), (sent, failure) -> {
                if (failure != null) {
                    failed(id, "Kafka did not take the request");
                }
            });
        } catch (ControlPlaneException e) {
            failed(id, "etcd did not answer");
        }
    }

    private void failed(String id, String why) {
        if (underWay.remove(id) != null) {
            failures.merge(why, 1L, Long::sum);
        }
    }

    /** A migration whose outcome is missed keeps its place among those under way for minutes. */
    @Override
    public boolean needsEveryRecord() {
        return true;
    }

    @Override
    public void accept(MigrationEvent event) {
        if (!underWay.containsKey(event.getMigrationId())) {
            return;
        }
        if (event.getOutcome() == MoveOutcome.MOVED) {
            moved.addAndGet(underWay.remove(event.getMigrationId()) == null ? 0 : 1);
        } else if (OutcomeRules.endsWithoutMove(event)) {
            failed(event.getMigrationId(), obstacle(event));
        }
    }

    /** An operator needs to know what is in the way. The cause of an abort often says only which timer has ended the attempts. */
    private static String obstacle(MigrationEvent event) {
        String cause = event.getCause();
        String detail = event.getDetail();
        if (event.getLastFailure() != null) {
            return event.getLastFailure();
        }
        if (detail.isEmpty()) {
            return cause;
        }
        return cause.equals(Cause.ABORT_REQUESTED.name()) ? detail : cause + " (" + detail + ")";
    }

    @Override
    public void caughtUp() {
        following.countDown();
    }

    @Override
    public void close() {
        lookUps.shutdownNow();
        events.stop();
        follower.interrupt();
    }
}
