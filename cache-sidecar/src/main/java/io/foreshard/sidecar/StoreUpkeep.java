package io.foreshard.sidecar;

import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.sidecar.changes.ChangePublisher;
import io.foreshard.sidecar.changes.FallbackTrimmer;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;

/**
 * Starts the tasks that keep this region's partitions from growing. While a partition's heartbeats arrive, its elected publisher does that work, and the
 * other sidecars ask the store nothing. Their absence covers every reason for which the publisher may fail, so it is the signal to work without an election.
 *
 * @param holdsLease whether this process has a lease in etcd
 * @param sweepPerSecond how many records of a partition are checked for expired values
 * @param forgetAfter how long the record of an ended key is kept
 */
record StoreUpkeep(
        Supervisor supervisor,
        Messaging messaging,
        ChangeLogWatermarks watermarks,
        BooleanSupplier holdsLease,
        FallbackTrimmer.Limits limits,
        int sweepPerSecond,
        Duration forgetAfter,
        MeterRegistry registry,
        InstantSource clock) {

    /** @param election is that of the store's publisher */
    void start(AsyncPartitionStore store, BooleanSupplier isInitialized, Leadership election) {
        BooleanSupplier isPublisherAbsent = () -> isInitialized.getAsBoolean()
                && watermarks.lagMillis(store.id(), clock.millis())
                        > limits.silence().toMillis();
        var trimmer = new FallbackTrimmer(store, limits, supervisor.ticker(), registry);
        supervisor.start(trimmer.whenever(isPublisherAbsent));
        supervisor.start(announcingGaps(store, isPublisherAbsent));
        BooleanSupplier sweeps = () -> isPublisherAbsent.getAsBoolean()
                ? trimmer.hasTurn()
                : election.term().isPresent();
        new ExpirySweep(store, sweeps, sweepPerSecond, forgetAfter, registry).start(supervisor);
    }

    /**
     * Every sidecar tries, since the one that has opened a gap may be the only one without Kafka. Without etcd nobody could publish, so the gap stays open. It
     * is a task of its own, so that waiting for Kafka never delays the trimming.
     */
    private Task announcingGaps(AsyncPartitionStore store, BooleanSupplier isPublisherAbsent) {
        ChangePublisher announcer = messaging.changePublisher(store);
        return Task.every("change-gap-" + store.id(), limits.interval(), () -> announcer.announceGap(store.trimming()))
                .after(limits.silence())
                .when(() -> isPublisherAbsent.getAsBoolean() && holdsLease.getAsBoolean())
                .failureMeans("a gap in the change log of partition '" + store.id()
                        + "' cannot be announced, so its items are not served from caches");
    }
}
