package io.foreshard.executor.run;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Task;
import io.foreshard.workflows.recovery.StoreGuard;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Initializes one store as soon as it can be reached, again when the rule changes, and probes it. Its status can be read
 * by any thread.
 */
final class StoreProbe {

    private static final Logger LOG = LoggerFactory.getLogger(StoreProbe.class);

    /** A move that was just requested needs a moment to arrive, so it causes this many measurements. */
    private static final int MEASUREMENTS_AFTER_REQUEST = 5;

    private final AtomicInteger measurementsDue = new AtomicInteger();
    private final StoreGuard guard;
    private final AsyncPartitionStore store;
    private final Supplier<Optional<DefaultRule>> rule;
    private final InstantSource clock;
    private volatile boolean tried;
    private volatile long initializedFor;
    private volatile StoreStatus status;

    StoreProbe(StoreGuard guard, Supplier<Optional<DefaultRule>> rule, InstantSource clock) {
        this.guard = guard;
        this.store = guard.store();
        this.rule = rule;
        this.clock = clock;
        this.status = StoreStatus.unknown(store.id());
    }

    AsyncPartitionStore store() {
        return store;
    }

    /** Whether it is initialized, or failed to be once. */
    boolean isTried() {
        return tried;
    }

    StoreStatus status() {
        return status;
    }

    void expectGrowth() {
        measurementsDue.set(MEASUREMENTS_AFTER_REQUEST);
    }

    Task task() {
        return Task.every("partition-" + store.id(), Stores.PROBE_EVERY, this::runRound)
                .when(() -> rule.get().isPresent())
                .failureMeans("partition '" + store.id() + "' cannot be probed");
    }

    private void runRound() {
        try {
            rule.get().ifPresent(this::initialize);
            probe();
        } catch (RuntimeException e) {
            status = new StoreStatus(store.id(), false, status.items(), status.bytes(), 0, clock.instant());
            throw e;
        } finally {
            tried = true;
        }
    }

    private void initialize(DefaultRule current) {
        if (current.epoch() > initializedFor) {
            guard.initialize(current);
            initializedFor = current.epoch();
            LOG.info("partition {} is ready under the rule of epoch {}", store.id(), current.epoch());
        }
    }

    private void probe() {
        Instant at = clock.instant();
        long start = System.nanoTime();
        PartitionStore.Size size = size();
        long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - start);
        store.standbys().notePosition();
        status = new StoreStatus(store.id(), true, size.items(), size.bytes(), micros, at);
    }

    /** A locked table fails a measurement, and must not make the store look unreachable. */
    private PartitionStore.Size size() {
        if (measurementsDue.getAndUpdate(due -> Math.max(0, due - 1)) > 0) {
            try {
                return store.measureSize();
            } catch (StoreException e) {
                LOG.debug("partition {} could not be measured anew: {}", store.id(), e.getMessage());
            }
        }
        return store.recentSize();
    }
}
