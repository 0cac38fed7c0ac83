package io.foreshard.sidecar;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.etcd.ControlPlaneException;
import io.foreshard.partitions.etcd.Election;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Resources;
import io.foreshard.sidecar.changes.ChangePublisher;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The regular work for one partition: initializes it with the default rule and, if it is in this region and this process is elected,
 * publishes its change log. Runs on one thread.
 */
final class PartitionWork implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionWork.class);
    private static final long CAMPAIGN_NANOS = 1_000_000_000L;
    private static final long EVERY_MILLIS = 50;

    /** How a partition of this region is published. */
    record Publishing(Election election, ChangePublisher publisher) {}

    private final PartitionStore store;
    private final DefaultRule rule;
    private final @Nullable Publishing publishing;
    private boolean initialized;
    private final LimitedLog outages = LimitedLog.oncePerOutage(LOG);
    private long term;
    private long campaignedAtNanos = System.nanoTime() - CAMPAIGN_NANOS;

    PartitionWork(PartitionStore store, DefaultRule rule, @Nullable Publishing publishing) {
        this.store = store;
        this.rule = rule;
        this.publishing = publishing;
    }

    /** On a thread of its own, until the resources are closed. */
    void start(Resources resources) {
        var thread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("partition-" + store.id()));
        resources.add(thread::shutdownNow);
        var unused = thread.scheduleWithFixedDelay(this, 0, EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void run() {
        try {
            if (!initialized) {
                store.initialize(rule);
                initialized = true;
            }
            if (publishing != null) {
                publish(publishing);
            }
            outages.recovered();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (StoreException | ControlPlaneException e) {
            outages.warn("partition '{}': {}; retrying", store.id(), e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("work for partition '{}' failed", store.id(), e);
        }
    }

    private void publish(Publishing by) throws InterruptedException {
        long now = System.nanoTime();
        if (now - campaignedAtNanos >= CAMPAIGN_NANOS) {
            campaignedAtNanos = now;
            boolean unused = by.election().campaign();
        }
        long current = by.election().term().orElse(0);
        if (current != 0 && current != term) {
            LOG.info("publishing the change log of partition '{}'", store.id());
            by.publisher().lead();
        }
        term = current;
        if (current != 0) {
            by.publisher().publish();
        }
    }
}
