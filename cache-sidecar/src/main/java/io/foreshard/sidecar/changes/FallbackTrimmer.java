package io.foreshard.sidecar.changes;

import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.Trimming;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trims a partition of this region while its publisher does not: it forgets old receipts, and caps the change log. The publisher needs etcd and Kafka, so the
 * sidecars agree in the store itself which of them does this. Runs on one thread, but any may ask {@link #hasTurn}.
 *
 * <p>Once the heartbeats are missing, each round asks the store for the turn. The turn is the key {@code fs:turn} in Redis, and a row of
 * {@code foreshard.batch_receipt} in PostgreSQL. The sidecar that holds it also erases expired values.
 *
 * <p>A cache must not trust a log that has lost entries. The step that drops them therefore also leaves an entry of the kind {@code GAP}, which no
 * publisher can read past. When etcd and Kafka are back, any sidecar of the region sends heartbeats that name another server, and then removes that entry.
 * As after a restore of the store, every follower stops trusting its earlier copies and shadows of this partition.
 */
public final class FallbackTrimmer {

    private static final Logger LOG = LoggerFactory.getLogger(FallbackTrimmer.class);

    /** The turn outlasts a few late rounds. */
    private static final int ROUNDS_PER_TURN = 3;

    /**
     * When and how much is trimmed.
     *
     * @param silence how long a partition's heartbeats may be missing before its publisher counts as absent
     * @param interval the pause between two rounds
     * @param maxWait how long entries may wait for a publisher, however many they are. A gap costs all regions their copies of the partition's items, which
     *     a short outage should not. It is also longer than a working publisher keeps an entry, in case only this sidecar misses the heartbeats
     * @param maxEntries how many entries the log keeps after that
     */
    public record Limits(Duration silence, Duration interval, Duration maxWait, long maxEntries) {
        public static final Limits DEFAULT =
                new Limits(Duration.ofSeconds(10), Duration.ofSeconds(5), Duration.ofSeconds(80), 100_000);
    }

    private final AsyncPartitionStore store;
    private final Limits limits;
    private final Ticker ticker;
    private final Counter dropped;
    private final String holder = UUID.randomUUID().toString();
    private final LimitedLog drops = LimitedLog.oncePer(Duration.ofMinutes(10), LOG);
    private volatile boolean hasTurn;
    private long floor;
    private long waitingSinceNanos;

    public FallbackTrimmer(AsyncPartitionStore store, Limits limits, Ticker ticker, MeterRegistry registry) {
        this.store = store;
        this.limits = limits;
        this.ticker = ticker;
        this.dropped = Counter.builder("foreshard.sidecar.changes.dropped")
                .description("Entries that this sidecar has dropped from a change log at its cap")
                .tag("partition", store.id().name())
                .register(registry);
    }

    /** Returns the task, which asks no server while the publisher works. */
    public Task whenever(BooleanSupplier isPublisherAbsent) {
        return Task.every("trimming-" + store.id(), limits.interval(), this::trim)
                .after(limits.silence())
                .when(isPublisherAbsent)
                .otherwise(() -> hasTurn = false)
                .failureMeans("partition '" + store.id() + "' keeps its change log, and grows");
    }

    /** Returns whether this process does the work for which no sidecar can be elected at present. */
    public boolean hasTurn() {
        return hasTurn;
    }

    void trim() {
        boolean hadTurn = hasTurn;
        hasTurn = store.trimming().takeTurn(holder, limits.interval().multipliedBy(ROUNDS_PER_TURN));
        if (!hasTurn) {
            return;
        }
        if (!hadTurn) {
            waitingSinceNanos = ticker.nanos();
        }
        store.trim(0);
        if (isAbandoned(store.trimming().backlog())) {
            capLog();
        }
    }

    /** Once a gap is open, nothing more is lost by widening it. When it is closed, a publisher gets the full time again. */
    private boolean isAbandoned(Trimming.Backlog backlog) {
        boolean hasGap = backlog.gap().isPresent();
        if (hasGap || !backlog.hasEntries() || backlog.floor() != floor) {
            waitingSinceNanos = ticker.nanos();
        }
        floor = backlog.floor();
        return hasGap || ticker.nanos() - waitingSinceNanos >= limits.maxWait().toNanos();
    }

    private void capLog() {
        long entries = store.trimming().capLog(limits.maxEntries());
        if (entries > 0) {
            dropped.increment((double) entries);
            drops.warn(
                    "the change log of partition '{}' is not published and has reached its cap; no write is lost, but caches will"
                            + " have to read its items again; check etcd and Kafka",
                    store.id());
        }
    }
}
