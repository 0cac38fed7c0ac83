package io.foreshard.sidecar.prefetch;

import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.runtime.Task;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the ledger how many bytes this sidecar has fetched ahead of requests. Copies that nobody reads appear in no access log, so the planner cannot know
 * of them. Thread-safe.
 */
public final class CopyTraffic {

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** An entry is written after this time, or when the bytes have grown by a sixteenth. That keeps the entries few and the sum current. */
    private static final long MAX_DELAY_MILLIS = Duration.ofMinutes(30).toMillis();

    private static final int GROWTH_DIVISOR = 16;

    private final Region region;
    private final TimeScale timeScale;
    private final InstantSource clock;
    private final List<LongSupplier> sources = new CopyOnWriteArrayList<>();
    private long reportedBytes;
    private long reportedAtMillis;

    /** It is sent again unchanged after a failure, so that readers can drop a repeat by its id. */
    private @Nullable LedgerEntry pending;

    public CopyTraffic(Region region, TimeScale timeScale, InstantSource clock) {
        this.region = region;
        this.timeScale = timeScale;
        this.clock = clock;
        this.reportedAtMillis = clock.millis();
    }

    /** @param bytes how much one kind of copies has fetched since the start */
    public void count(LongSupplier bytes) {
        sources.add(bytes);
    }

    public Task task(Function<LedgerEntry, Future<?>> ledger) {
        return Task.every("copy-traffic", INTERVAL, () -> report(ledger))
                .failureMeans("the ledger does not get the bytes that copies send at present");
    }

    synchronized void report(Function<LedgerEntry, Future<?>> ledger) throws InterruptedException {
        if (pending == null) {
            pending = takeDue();
        }
        if (pending != null) {
            try {
                ledger.apply(pending).get();
            } catch (ExecutionException e) {
                throw new IllegalStateException("Kafka did not take an entry of the ledger: " + e.getMessage(), e);
            }
            pending = null;
        }
    }

    private @Nullable LedgerEntry takeDue() {
        long bytes = sources.stream().mapToLong(LongSupplier::getAsLong).sum() - reportedBytes;
        long now = clock.millis();
        if (bytes == 0 || (bytes < reportedBytes / GROWTH_DIVISOR && now - reportedAtMillis < MAX_DELAY_MILLIS)) {
            return null;
        }
        LedgerEntry entry = LedgerEntry.newBuilder()
                .setId("c:" + UUID.randomUUID())
                .setCustomerId("")
                .setItemId("")
                .setKind(LedgerKind.COPIES)
                .setRegion(region.name())
                .setBegin(timeScale.toEventMillis(reportedAtMillis))
                .setEnd(timeScale.toEventMillis(now))
                .setControl(false)
                .setBytes(bytes)
                .build();
        reportedBytes += bytes;
        reportedAtMillis = now;
        return entry;
    }
}
