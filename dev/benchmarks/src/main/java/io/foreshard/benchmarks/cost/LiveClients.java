package io.foreshard.benchmarks.cost;

import io.foreshard.core.TimeScale;
import io.foreshard.stack.Tasks;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends the requests of a sequence as their times come, until it is stopped. Thread-safe. */
final class LiveClients implements AutoCloseable {
    private static final int THREADS = 16;

    /** A request that is later than this is dropped, so that a stall in the warm-up causes no burst in the measurement. */
    private static final long MAX_DELAY_MILLIS = 3_000;

    private final Tasks threads = new Tasks("client", THREADS);
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();
    private volatile String lastLoss = "";
    private volatile boolean stopped;

    /** The connections of one thread. */
    interface Target extends AutoCloseable {
        void perform(CustomerRequest request) throws IOException;

        @Override
        default void close() {}
    }

    LiveClients(RequestSequence requests, TimeScale scale, Supplier<Target> targets) {
        for (int i = 0; i < THREADS; i++) {
            threads.start(() -> {
                try (Target target = targets.get()) {
                    while (!stopped) {
                        sendInTime(requests.next(), scale, target);
                    }
                }
            });
        }
    }

    private void sendInTime(CustomerRequest request, TimeScale scale, Target target) throws InterruptedException {
        long waitMillis =
                scale.toClockTime(Instant.ofEpochMilli(request.eventMillis())).toEpochMilli()
                        - System.currentTimeMillis();
        if (waitMillis < -MAX_DELAY_MILLIS) {
            lose("the clients could not keep the rate");
            return;
        }
        Thread.sleep(Math.max(0, waitMillis));
        try {
            target.perform(request);
            answered.incrementAndGet();
        } catch (IOException e) {
            lose(String.valueOf(e.getMessage()));
        }
    }

    private void lose(String cause) {
        lastLoss = cause;
        lost.incrementAndGet();
    }

    void resetCounts() {
        answered.set(0);
        lost.set(0);
    }

    /** Waits for the requests that are under way, and returns how many were answered. More than one lost request in a hundred is a doubt. */
    long stop(Consumer<String> doubts) throws InterruptedException {
        stopped = true;
        threads.awaitAll(Duration.ofMinutes(1));
        if (lost.get() * 100 > answered.get()) {
            doubts.accept(lost + " requests were lost and " + answered + " answered; the last cause: " + lastLoss);
        }
        return answered.get();
    }

    @Override
    public void close() {
        stopped = true;
        threads.close();
    }
}
