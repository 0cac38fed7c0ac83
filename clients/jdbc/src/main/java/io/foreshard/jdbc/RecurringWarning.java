package io.foreshard.jdbc;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Logs a failure when it first occurs, and once per minute while it recurs. The data source cannot use the services' runtime for this. Thread-safe. */
final class RecurringWarning {

    private static final long INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final Logger log;
    private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());

    RecurringWarning(Logger log) {
        this.log = log;
    }

    void warn(String format, @Nullable Object... arguments) {
        long now = System.nanoTime();
        long next = nextNanos.get();
        if (now - next >= 0 && nextNanos.compareAndSet(next, now + INTERVAL_NANOS)) {
            log.warn(format, arguments);
        }
    }
}
