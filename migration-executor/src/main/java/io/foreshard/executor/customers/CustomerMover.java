package io.foreshard.executor.customers;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.WatchedKeys;
import io.foreshard.controlplane.members.Election;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.CustomerMoveRecords.Move;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.publish.EventSource;
import io.foreshard.executor.publish.MigrationReporter;
import io.foreshard.executor.publish.Outbox;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.topics.TopicHandler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While this executor is elected, it carries out the recorded moves of whole customers. The migrations of their items are shared among all executors. Two
 * leaders at a time would only repeat requests. Thread-safe.
 */
public final class CustomerMover implements AutoCloseable {

    /** Name of the election. */
    public static final String ELECTION = "customer-mover";

    private static final Logger LOG = LoggerFactory.getLogger(CustomerMover.class);

    /** Customers that are moved concurrently; the others wait in the order of their deadlines. */
    private static final int MAX_MOVING = 256;

    private static final int THREADS = 16;
    private static final Duration TICK = Duration.ofMillis(20);
    private static final Duration IDLE = Duration.ofSeconds(1);

    /** The consumer of events is kept for so long after the last move, since it takes a while to start. */
    private static final Duration LINGER = Duration.ofMinutes(1);

    /** While a step takes longer than this, the task makes no progress, however many other steps end. */
    private static final Duration SLOW_STEP = Duration.ofMinutes(1);

    private final CustomerHomes homes;
    private final Election election;
    private final Outbox outbox;
    private final MigrationReporter reporter;
    private final EventSource eventSource;
    private final WatchedKeys<Move> records;
    private final Map<String, CustomerMove> moving = new ConcurrentHashMap<>();

    /** The moves whose step is under way, with the time at which it began. */
    private final Map<CustomerMove, Long> advancing = new ConcurrentHashMap<>();

    private final AtomicBoolean stepHasFailed = new AtomicBoolean();
    private final LimitedLog outages = LimitedLog.oncePer(Duration.ofMinutes(1), LOG);
    private final Semaphore changed = new Semaphore(0);
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("customer-move"));
    private volatile Optional<RunningTask> task = Optional.empty();

    public CustomerMover(
            CustomerHomes homes,
            Election election,
            Outbox outbox,
            MigrationReporter reporter,
            EventSource eventSource) {
        this.homes = homes;
        this.election = election;
        this.outbox = outbox;
        this.reporter = reporter;
        this.eventSource = eventSource;
        this.records = new CustomerMoveRecords(homes.etcd()).watch(this::onChange);
    }

    /** @param ready whether the policies and the state of the stores are known */
    public void start(Supervisor supervisor, BooleanSupplier ready) {
        task = Optional.of(supervisor.start(Task.every(ELECTION, IDLE, () -> lead(supervisor.ticker()))
                .when(() -> !records.current().values().isEmpty() && ready.getAsBoolean())
                .electedBy(election)
                .failureMeans("customers are not moved at present")));
    }

    /** The task waits either between two rounds or within one. */
    private void onChange() {
        if (changed.availablePermits() == 0) {
            changed.release();
        }
        task.ifPresent(RunningTask::wake);
    }

    private void await(Duration atMost) throws InterruptedException {
        if (changed.tryAcquire(atMost.toMillis(), TimeUnit.MILLISECONDS)) {
            changed.drainPermits();
        }
    }

    private void lead(Ticker ticker) throws InterruptedException {
        Events events = new Events();
        var follower = eventSource.follower(events);
        try (Resources resources = new Resources()) {
            Thread _ = resources.thread("customer-move-events", follower, follower::stop);
            long busyAtNanos = ticker.nanos();
            while (election.term().isPresent() && ticker.nanos() - busyAtNanos < LINGER.toNanos()) {
                Map<String, Move> recorded = records.current().values();
                busyAtNanos = recorded.isEmpty() ? busyAtNanos : ticker.nanos();
                if (events.following) {
                    advance(recorded, ticker.nanos());
                    reportToTask(ticker.nanos());
                }
                await(recorded.isEmpty() ? IDLE : TICK);
            }
        } finally {
            moving.clear();
        }
    }

    private void reportToTask(long nowNanos) {
        if (stepHasFailed.getAndSet(false)) {
            CurrentTask.reportFailure();
        } else if (advancing.values().stream().allMatch(since -> nowNanos - since < SLOW_STEP.toNanos())) {
            CurrentTask.reportProgress();
        }
    }

    private CustomerMove begin(Move move) {
        var servers = new CustomerServers(move, homes, outbox, reporter);
        return new CustomerMove(
                move, servers, homes.targets(), homes.configuration().timeScale(), InstantSource.system());
    }

    private void advance(Map<String, Move> recorded, long nowNanos) {
        moving.entrySet().removeIf(one -> {
            Move move = recorded.get(one.getKey());
            return move == null || !move.id().equals(one.getValue().id());
        });
        if (moving.size() < Math.min(MAX_MOVING, recorded.size())) {
            recorded.values().stream()
                    .filter(move -> !moving.containsKey(move.customerId()))
                    .sorted(Comparator.comparing(Move::deadline))
                    .limit(MAX_MOVING - moving.size())
                    .forEach(move -> moving.put(move.customerId(), begin(move)));
        }
        for (CustomerMove move : moving.values()) {
            if (move.isDue() && advancing.putIfAbsent(move, nowNanos) == null) {
                threads.execute(() -> advance(move));
            }
        }
    }

    private void advance(CustomerMove move) {
        try {
            move.advance();
        } catch (StoreException | ControlPlaneException | CompletionException e) {
            outages.warn("migration {} waits: {}", VisibleText.of(move.id()), e.getMessage());
            stepHasFailed.set(true);
        } catch (RuntimeException e) {
            stepHasFailed.set(true);
            LOG.error("migration {} failed", VisibleText.of(move.id()), e);
            move.fail("see the executor's log");
        } finally {
            advancing.remove(move);
        }
    }

    @Override
    public void close() {
        records.close();
        threads.shutdownNow();
    }

    private final class Events implements TopicHandler<MigrationEvent> {

        private volatile boolean following;

        @Override
        public boolean needsEveryRecord() {
            return true;
        }

        @Override
        public void accept(MigrationEvent event) {
            CustomerMove move = moving.get(event.getCustomerId());
            if (move != null) {
                move.onEvent(event);
            }
        }

        @Override
        public void caughtUp() {
            following = true;
        }
    }
}
