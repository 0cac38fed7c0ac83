package io.foreshard.executor.customers;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.WatchedKeys;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.CustomerMoveRecords.Move;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.publish.EventSource;
import io.foreshard.executor.publish.MigrationReporter;
import io.foreshard.executor.publish.Outbox;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicHandler;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves customers while this executor leads: those whose moves are recorded in etcd, and those of the {@linkplain #newRound rounds} that policies, evacuations and
 * capacities ask for. Each customer has a virtual thread. The migrations themselves are shared among all executors, and two leaders at a time would only
 * repeat requests. Thread-safe.
 */
public final class CustomerMover implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CustomerMover.class);
    private static final RecordCodec<MigrationRequest> CODEC = RecordCodec.of(MigrationRequest.class);

    /** Recorded moves that are carried out concurrently; the others wait in the order of their deadlines. */
    private static final int MAX_MOVING = 256;

    /** A round gets this part of what the executors work on at a time, so that the planner's moves have their turn. */
    private static final double SHARE = 0.25;

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(500);
    private static final Duration EVENTS_TIMEOUT = Duration.ofSeconds(20);

    /** The consumer of events is kept for so long after the last move, since it takes a while to start. */
    private static final Duration LINGER = Duration.ofMinutes(1);

    private final CustomerHomes homes;
    private final Leadership election;
    private final Kafka kafka;
    private final IntSupplier capacity;
    private final Ticker ticker;
    private final MoveTracker tracker;
    private final MoveRequests requests;
    private final WatchedKeys<Move> records;
    private final Semaphore changed = new Semaphore(0);
    private final AtomicBoolean stepHasFailed = new AtomicBoolean();
    private final LimitedLog outages = LimitedLog.oncePer(Duration.ofMinutes(1), LOG);

    /** Rounds that wait for the consumer of events. */
    private final AtomicInteger waitingRounds = new AtomicInteger();

    private volatile CountDownLatch following = new CountDownLatch(1);
    private volatile long busyAtNanos;
    private volatile Optional<RunningTask> task = Optional.empty();

    /** How the mover sends requests, reads their events, and reports the end of a recorded move. */
    public record Kafka(Outbox outbox, EventSource events, MigrationReporter reporter) {}

    /** @param capacity how many migrations all executors together work on at a time */
    public CustomerMover(CustomerHomes homes, Leadership election, Kafka kafka, IntSupplier capacity, Ticker ticker) {
        this.homes = homes;
        this.election = election;
        this.kafka = kafka;
        this.capacity = capacity;
        this.ticker = ticker;
        this.tracker = new MoveTracker(new TrackersServers(), ticker);
        this.requests = new MoveRequests(
                homes.configuration().timeScale(), InstantSource.system(), MoveTracker.REQUEST_DEADLINE);
        this.records = new CustomerMoveRecords(homes.etcd()).watch(this::wake);
    }

    /** @param ready whether the policies and the state of the stores are known */
    public void start(Supervisor supervisor, BooleanSupplier ready) {
        task = Optional.of(supervisor.start(Task.every("customer-mover", INTERVAL, this::lead)
                .when(() -> hasWork() && ready.getAsBoolean())
                .whileLeading(election)
                .failureMeans("customers are not moved at present")));
    }

    /** @param continues the round ends once this is false, or this executor no longer leads */
    public MoveRound newRound(BooleanSupplier continues) {
        return new MoveRound(new RoundsServers(), requests, () -> leads() && continues.getAsBoolean());
    }

    public CustomerHomes homes() {
        return homes;
    }

    private boolean leads() {
        return election.term().isPresent();
    }

    private boolean hasWork() {
        return waitingRounds.get() > 0
                || !tracker.isIdle()
                || !records.current().values().isEmpty();
    }

    /** The task waits either between two rounds or within one. */
    private void wake() {
        if (changed.availablePermits() == 0) {
            changed.release();
        }
        task.ifPresent(RunningTask::wake);
    }

    private void lead() throws InterruptedException {
        CountDownLatch caughtUp = following;
        BegunMoves begun = new BegunMoves(this::leads);
        var follower = kafka.events().follower(new Events(caughtUp));
        try (Resources resources = new Resources()) {
            Thread _ = resources.thread("customer-move-events", follower, follower::stop);
            busyAtNanos = ticker.nanos();
            while (leads() && ticker.nanos() - busyAtNanos < LINGER.toNanos()) {
                if (hasWork()) {
                    busyAtNanos = ticker.nanos();
                }
                if (caughtUp.getCount() == 0) {
                    beginRecorded(begun);
                    lookAtSilent();
                }
                if (changed.tryAcquire(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                    changed.drainPermits();
                }
            }
        } finally {
            following = new CountDownLatch(1);
            begun.names().clear();
            tracker.giveUpAll();
        }
    }

    private void lookAtSilent() {
        try {
            tracker.lookAtSilent();
        } catch (ControlPlaneException e) {
            outages.warn("the outcome of a migration is not known yet: {}", e.getMessage());
            stepHasFailed.set(true);
        }
        if (stepHasFailed.getAndSet(false)) {
            CurrentTask.reportFailure();
        } else {
            CurrentTask.reportProgress();
        }
    }

    private void beginRecorded(BegunMoves begun) {
        Collection<Move> recorded = records.current().values().values();
        begun.names().retainAll(recorded.stream().map(CustomerMover::nameOf).collect(Collectors.toSet()));
        List<Move> next = recorded.stream()
                .filter(move -> !begun.names().contains(nameOf(move)))
                .sorted(Comparator.comparing(Move::deadline))
                .limit(MAX_MOVING - begun.names().size())
                .toList();
        for (Move move : next) {

            var servers = new CustomerServers(move, homes, tracker, kafka.reporter(), begun.begin(nameOf(move)));
            Thread.ofVirtual().name("customer-move").start(() -> carryOut(servers));
        }
    }

    /** Programs choose the ids of their requests, so two customers may have the same. */
    private static String nameOf(Move move) {
        return move.customerId() + ":" + move.id();
    }

    private void carryOut(CustomerServers servers) {
        var move = new RequestedMove(servers.move(), servers, homes.targets(), requests);
        try {
            Optional<Duration> pause = Optional.of(Duration.ZERO);
            while (pause.isPresent() && servers.isWanted()) {
                Thread.sleep(pause.get());
                pause = advance(move, VisibleText.of(servers.move().id()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<Duration> advance(RequestedMove move, String id) throws InterruptedException {
        try {
            return move.advance();
        } catch (StoreException | ControlPlaneException | CompletionException e) {
            outages.warn("migration {} waits: {}", id, e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("migration {} failed", id, e);
            move.fail("see the executor's log");
        }
        stepHasFailed.set(true);
        return Optional.of(PAUSE_AFTER_FAILURE);
    }

    @Override
    public void close() {
        records.close();
    }

    private final class Events implements TopicHandler<MigrationEvent> {

        private final CountDownLatch caughtUp;

        Events(CountDownLatch caughtUp) {
            this.caughtUp = caughtUp;
        }

        /** Only an event says why a migration has failed. */
        @Override
        public boolean needsEveryRecord() {
            return true;
        }

        @Override
        public void accept(MigrationEvent event) {
            tracker.onEvent(event);
        }

        @Override
        public void caughtUp() {
            if (caughtUp.getCount() > 0) {
                caughtUp.countDown();
                wake();
            }
        }
    }

    private final class TrackersServers implements MoveTracker.Servers {

        @Override
        public void send(MigrationRequest request) {
            byte[] key = RecordKeys.ofCustomer(request.getCustomerId());
            var _ = kafka.outbox().send(Topic.MIGRATION_REQUESTS, key, CODEC.encode(request));
        }

        @Override
        public Home homeOf(MigrationRequest request) {
            return request.getKeysAtHome()
                    ? homes.homeOf(request.getCustomerId())
                    : homes.map()
                            .locate(new ItemId(request.getCustomerId(), request.getItemId()))
                            .home();
        }

        @Override
        public boolean isRunning(MigrationRequest request) {
            return new MigrationRecordStore(homes.etcd())
                    .getActive(new ItemId(request.getCustomerId(), request.getItemId()))
                    .filter(stored -> stored.record().migrationId().equals(request.getId()))
                    .isPresent();
        }
    }

    private final class RoundsServers implements MoveRound.Servers {

        @Override
        public CustomerMove.Homes homes() {
            return homes;
        }

        @Override
        public boolean awaitEvents() throws InterruptedException {
            waitingRounds.incrementAndGet();
            try {
                busyAtNanos = ticker.nanos();
                wake();
                return following.await(EVENTS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } finally {
                waitingRounds.decrementAndGet();
            }
        }

        @Override
        public int share() {
            return Math.max(1, (int) (SHARE * capacity.getAsInt()));
        }

        @Override
        public CompletableFuture<MoveTracker.Outcome> request(MigrationRequest request) {
            return tracker.request(request);
        }
    }
}
