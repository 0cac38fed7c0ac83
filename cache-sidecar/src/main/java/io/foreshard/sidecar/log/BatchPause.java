package io.foreshard.sidecar.log;

import io.foreshard.schemas.codec.CopyHeader;
import io.foreshard.sidecar.items.Tier;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One pause in which accesses are collected, since large batches compress well and cost the sidecar, the broker and the analyzer less. It is cut short for a
 * traveller, who waits for the planner, and for a full batch, so that the buffer does not overflow. Thread-safe.
 */
final class BatchPause {

    static final Duration MINIMUM = Duration.ofMillis(25);

    /** Counts the accesses that still fit into the batch. */
    private final AtomicInteger room;

    private final CountDownLatch shortened = new CountDownLatch(1);

    BatchPause(int batchSize) {
        room = new AtomicInteger(batchSize);
    }

    /** Takes note of an access that is in the buffer. Never blocks. */
    void note(AccessLogProducer.Access access) {
        if (shortened.getCount() > 0 && (isFromAfar(access) || room.decrementAndGet() <= 0)) {
            shorten();
        }
    }

    void shorten() {
        shortened.countDown();
    }

    /** Waits for the minimum in any case, so that many travellers still share a batch. */
    void await(Duration maximum) throws InterruptedException {
        Thread.sleep(MINIMUM.toMillis());
        var _ = shortened.await(maximum.minus(MINIMUM).toMillis(), TimeUnit.MILLISECONDS);
    }

    private static boolean isFromAfar(AccessLogProducer.Access access) {
        return access.tier() == Tier.REMOTE_HOME || access.tier() == Tier.SHADOW || access.copy() == CopyHeader.SPARED;
    }
}
