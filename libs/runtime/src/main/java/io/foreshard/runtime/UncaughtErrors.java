package io.foreshard.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/**
 * The one place that every unhandled failure of a background thread reaches. An exception is logged and counted. An {@link Error} can strike between any two statements, so the state of the process is unknown
 * afterwards. The protocols are built to survive a crash, which makes a restart the safe repair.
 */
public final class UncaughtErrors {

    /** It is encoded in advance, because there may be no memory left for the log. */
    private static final byte[] LAST_LINE = "the process ends because of an uncaught error\n".getBytes(UTF_8);

    private static final AtomicLong EXCEPTIONS = new AtomicLong();

    private static volatile boolean stopping;

    private UncaughtErrors() {}

    /** From now on it is expected that closed pools reject work. */
    static void processStops() {
        stopping = true;
    }

    static String metric() {
        return """
                # HELP foreshard_uncaught_exceptions_total Exceptions of timers, pools and callbacks that nothing has handled
                # TYPE foreshard_uncaught_exceptions_total counter
                foreshard_uncaught_exceptions_total\s""" + EXCEPTIONS.get() + "\n";
    }

    /** Makes an uncaught error end the JVM with {@link Service#CRASHED}. Only a {@code main} may call this, since other callers do not own their JVM. */
    public static void endProcess() {
        Thread.setDefaultUncaughtExceptionHandler(UncaughtErrors::handle);
    }

    /** Treats a failure as uncaught, for a thread that has to continue if the process does. */
    public static void report(Throwable failure) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    }

    /** An exception does not end the process, because a pool replaces its thread. The end of a supervised task arrives here as an error. */
    static void handle(Thread thread, Throwable failure) {
        if (stopping && failure instanceof RejectedExecutionException) {
            LoggerFactory.getLogger(UncaughtErrors.class).debug("work was rejected during the stop", failure);
            return;
        }
        try {
            EXCEPTIONS.incrementAndGet();
            LoggerFactory.getLogger(UncaughtErrors.class).error("thread {} has failed", thread.getName(), failure);
        } finally {
            if (failure instanceof Error) {
                halt();
            }
        }
    }

    /** It skips the shutdown hooks, because an orderly stop would wait for threads that may be dead. */
    private static void halt() {
        try {
            System.err.write(LAST_LINE, 0, LAST_LINE.length);
        } finally {
            Runtime.getRuntime().halt(Service.CRASHED);
        }
    }
}
