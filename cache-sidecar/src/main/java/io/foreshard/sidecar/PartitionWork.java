package io.foreshard.sidecar;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.Task;
import io.foreshard.sidecar.changes.ChangePublisher;
import io.foreshard.sidecar.changes.PublishingPace;
import io.foreshard.workflows.recovery.StoreGuard;
import java.time.Duration;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The tasks for one partition. One initializes it with the default rule, and another publishes its change log if it is in this region. */
final class PartitionWork {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionWork.class);

    /** Clients cannot use a partition before it is initialized, nor the caches while its change log is late. */
    private static final Backoff RETRIES = Backoff.doubling(Duration.ofMillis(50), Duration.ofMillis(200));

    private final StoreGuard guard;
    private final PartitionStore store;
    private final DefaultRule rule;
    private final boolean wasReachedAtStart;
    private volatile boolean initialized;
    private long term;

    /** @param reachedAtStart are not initialized again, which would take the first requests' only connection for a dozen round trips */
    PartitionWork(StoreGuard guard, DefaultRule rule, Set<PartitionId> reachedAtStart) {
        this.guard = guard;
        this.store = guard.store();
        this.rule = rule;
        this.wasReachedAtStart = reachedAtStart.contains(store.id());
    }

    Task initializing() {
        return Task.every("partition-" + store.id(), Duration.ofMinutes(1), this::initialize)
                .backingOff(RETRIES)
                .failureMeans("partition '" + store.id() + "' has not been reached yet");
    }

    private void initialize() {
        if (!initialized) {
            guard.serveDuringAudit();
            if (!wasReachedAtStart) {
                guard.initialize(rule);
            }
            initialized = true;
        }
    }

    boolean isInitialized() {
        return initialized;
    }

    /** Returns the name of the publishing task and of its election. */
    String publisherName() {
        return "change-publisher-" + store.id();
    }

    Task publishing(Leadership election, ChangePublisher publisher, PublishingPace pace) {
        return Task.every(publisherName(), pace.poll(), () -> publish(election, publisher, pace))
                .idlingUpTo(pace.heartbeat())
                .when(() -> initialized)
                .electedBy(election)
                .otherwise(() -> term = 0)
                .backingOff(RETRIES)
                .failureMeans("the change log of partition '" + store.id()
                        + "' cannot be published, so its items are not served from caches");
    }

    private void publish(Leadership election, ChangePublisher publisher, PublishingPace pace)
            throws InterruptedException {
        long current = election.term().orElse(0);
        if (current != 0 && current != term) {
            LOG.info("publishing the change log of partition '{}'", store.id());
            publisher.lead();
        }
        term = current;
        if (current != 0) {
            publisher.publish(pace);
        }
    }
}
