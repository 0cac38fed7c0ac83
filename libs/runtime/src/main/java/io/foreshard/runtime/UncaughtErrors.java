package io.foreshard.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.slf4j.LoggerFactory;

/**
 * The one place that every {@link Error} of a background thread reaches. An error can strike between any two statements, so the state of the process is unknown
 * afterwards. The protocols are built to survive a crash, which makes a restart the safe repair.
 */
public final class UncaughtErrors {

    /** It is encoded in advance, because there may be no memory left for the log. */
    private static final byte[] LAST_LINE = "the process ends because of an uncaught error\n".getBytes(UTF_8);

    private UncaughtErrors() {}

    /** Makes an uncaught error end the JVM with {@link Service#CRASHED}. Only a {@code main} may call this, since other callers do not own their JVM. */
    public static void endProcess() {
        Thread.setDefaultUncaughtExceptionHandler(UncaughtErrors::handle);
    }

    /** Treats an error as uncaught, for a thread that has to continue if the process does. */
    public static void report(Error error) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
    }

    /** An exception is only logged, because a pool replaces its thread. The end of a supervised task arrives here as an error. */
    private static void handle(Thread thread, Throwable failure) {
        try {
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
