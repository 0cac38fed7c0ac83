package io.foreshard.benchmarks.migration;

import io.foreshard.benchmarks.measure.Latencies;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.ItemValue;
import io.foreshard.runtime.Resources;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Writers that each write as fast as they are answered, over all items alike. Thread-safe. */
final class Traffic implements AutoCloseable {

    private final Resources threads = new Resources();
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    private volatile boolean closed;
    private Latencies writes = new Latencies();
    private long beginNanos = System.nanoTime();

    /** What happened between two calls of {@link #next}. */
    record Period(double seconds, Latencies writes) {

        double writesPerSecond() {
            return writes.count() / seconds;
        }

        Map<String, Object> report() {
            return Map.of("writes_per_s", writesPerSecond(), "write_us", writes.report());
        }
    }

    Traffic(HomeClient client, List<ItemId> items, ItemValue value, int writers) {
        for (int i = 0; i < writers; i++) {
            SplittableRandom random = new SplittableRandom(i);
            Runnable write = () -> client.write(items.get(random.nextInt(items.size())), value);
            threads.thread("writer-" + i, () -> repeat(write), () -> closed = true);
        }
    }

    private void repeat(Runnable write) {
        try {
            while (!closed) {
                long begin = System.nanoTime();
                write.run();
                long micros = (System.nanoTime() - begin) / 1_000;
                synchronized (this) {
                    writes.add(micros);
                }
            }
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }

    /** Ends a period and begins the next. */
    synchronized Period next() {
        RuntimeException failed = failure.get();
        if (failed != null) {
            throw failed;
        }
        long now = System.nanoTime();
        Period over = new Period((now - beginNanos) / 1e9, writes);
        writes = new Latencies();
        beginNanos = now;
        return over;
    }

    @Override
    public void close() {
        threads.close();
    }
}
