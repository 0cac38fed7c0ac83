package io.foreshard.executor.customers;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.core.Home;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.DeferredFailure;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves many customers towards the goals of a policy, an evacuation or a capacity, once. What is blocked or fails keeps nothing else from moving: the round
 * counts its reason, and its owner begins another one later. Thread-safe; one thread calls {@link #run}, once.
 */
public final class MoveRound {

    private static final Logger LOG = LoggerFactory.getLogger(MoveRound.class);

    /** Customers that may read the map while the share of requests is used up by others. */
    private static final int READING = 8;

    private static final Duration REPORT_EVERY = Duration.ofSeconds(1);

    private final Servers servers;
    private final MoveRequests requests;
    private final BooleanSupplier continues;
    private final Window requested;
    private final DeferredFailure failure = new DeferredFailure();
    private final Map<String, Long> obstacles = new ConcurrentHashMap<>();
    private final AtomicLong steps = new AtomicLong();
    private final AtomicLong moved = new AtomicLong();
    private final AtomicLong departed = new AtomicLong();
    private volatile boolean isOver;

    /** What a round asks of the mover. Thread-safe. */
    interface Servers {

        CustomerMove.Homes homes();

        /** Waits until the events of what is requested from now on will be seen, and returns whether they will. */
        boolean awaitEvents() throws InterruptedException;

        /** Returns how many requests of a round may be under way. */
        int share();

        CompletableFuture<MoveTracker.Outcome> request(MigrationRequest request);
    }

    MoveRound(Servers servers, MoveRequests requests, BooleanSupplier continues) {
        this.servers = servers;
        this.requests = requests;
        this.continues = () -> !isOver && continues.getAsBoolean();
        this.requested = new Window(servers::share, this.continues);
    }

    /**
     * Returns when all migrations have ended, or the round no longer continues.
     *
     * @param meanwhile runs about every second, on the caller's thread
     */
    public void run(List<? extends Goal> goals, Runnable meanwhile) throws InterruptedException {
        if (!servers.awaitEvents()) {
            fail(new KafkaException("Kafka does not answer"));
            return;
        }
        Thread starter = Thread.ofVirtual().name("move-round").start(() -> startAll(goals));
        try {
            while (!starter.join(REPORT_EVERY)) {
                if (steps.getAndSet(0) > 0) {
                    CurrentTask.reportProgress();
                }
                meanwhile.run();
            }
            CurrentTask.reportProgress();
        } finally {
            isOver = true;
        }
    }

    private void startAll(List<? extends Goal> goals) {
        Window moving = new Window(() -> servers.share() + READING, continues);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Goal goal : goals) {
                if (moving.admit(() -> CompletableFuture.runAsync(Callbacks.reporting(() -> move(goal)), threads))
                        .isEmpty()) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void move(Goal goal) {
        try {
            if (new CustomerMove(goal, new Requests(), servers.homes()).run()) {
                departed.incrementAndGet();
            }
        } catch (StoreException | ControlPlaneException e) {
            fail(e);
        } catch (RuntimeException e) {
            LOG.error("the move of customer {} failed", VisibleText.of(goal.customerId()), e);
            fail(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        steps.incrementAndGet();
    }

    /** Counts the failure of a server as a reason for which something stays. */
    public void fail(RuntimeException why) {
        note(String.valueOf(why.getMessage()));
        failure.add(why);
    }

    private void note(String obstacle) {
        obstacles.merge(obstacle, 1L, Long::sum);
    }

    /** Returns the first failure of a server. It has kept no other customer from moving. */
    public Optional<RuntimeException> failure() {
        return failure.get();
    }

    /** Returns the number of customers of which everything was requested. */
    public long departed() {
        return departed.get();
    }

    public boolean hasMovedAnything() {
        return moved.get() > 0;
    }

    /** Returns the most frequent reasons for which something has stayed, each with its count. */
    public List<String> obstacles(int limit) {
        return Map.copyOf(obstacles).entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed().thenComparing(Map.Entry::getKey))
                .limit(limit)
                .map(one -> one.getKey() + " (" + one.getValue() + ")")
                .toList();
    }

    private final class Requests implements CustomerMove.Requester {

        @Override
        public Window window() {
            return requested;
        }

        @Override
        public boolean mayRequest() {
            return true;
        }

        @Override
        public CompletableFuture<MoveTracker.Outcome> request(Relocation.Wanted move, Home home, boolean keysAtHome) {
            MigrationRequest request = requests.of(move.trigger(), move.item(), home, move.target(), move.reason())
                    .setKeysAtHome(keysAtHome)
                    .build();
            return servers.request(request).thenApply(outcome -> {
                if (outcome.result() == MoveTracker.Result.ARRIVED) {
                    moved.incrementAndGet();
                } else {
                    note(outcome.obstacle());
                }
                steps.incrementAndGet();
                return outcome;
            });
        }

        @Override
        public void onBlocked(String obstacle) {
            note(obstacle);
        }

        @Override
        public boolean mayChangeHome() {
            return true;
        }

        @Override
        public void handOver(Relocation.Wanted move, Consumer<String> underName) {
            underName.accept(move.trigger().idPrefix() + move.source());
            moved.incrementAndGet();
        }
    }
}
