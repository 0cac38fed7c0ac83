package io.foreshard.runtime;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/** A process that runs until a signal stops it. */
public interface Service extends AutoCloseable {

    int STOPPED = 0;
    int FAILED = 1;
    int WRONG_USE = 2;

    /** The exit code after an uncaught error, which the JVM also uses for {@code -XX:+ExitOnOutOfMemoryError}. */
    int CRASHED = 3;

    /** The time that {@link #drain} spends before it begins, which does not count against the limit on stopping. */
    default Duration drainDelay() {
        return Duration.ZERO;
    }

    /** Accepts no new work and finishes what has begun; called before {@link #close}. */
    void drain() throws InterruptedException;

    @Override
    void close();

    /** Starts a service. */
    @FunctionalInterface
    interface Start {
        /**
         * Returns when the service runs.
         *
         * @throws IllegalArgumentException if the configuration or an argument is wrong
         * @throws IllegalStateException if it cannot start, e.g. since a port is taken
         */
        Service start() throws InterruptedException;
    }

    /**
     * Runs a service until SIGTERM or SIGINT, then drains and closes it. Errors are one message on standard error.
     *
     * @return the exit code: {@link #STOPPED}, {@link #FAILED} or {@link #WRONG_USE}
     */
    static int run(Start start) throws InterruptedException {
        CountDownLatch stop = new CountDownLatch(1);
        CountDownLatch stopped = new CountDownLatch(1);
        AtomicLong delayMillis = new AtomicLong();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> awaitEnd(stop, stopped, delayMillis.get()), "shutdown"));
        LoggerFactory.getLogger(Service.class).info("{} on Java {}", Build.CURRENT, Runtime.version());
        try (Service service = start.start()) {
            delayMillis.set(service.drainDelay().toMillis());
            stop.await();
            UncaughtErrors.processStops();
            service.drain();
            return STOPPED;
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            return WRONG_USE;
        } catch (IllegalStateException e) {
            System.err.println(e.getMessage());
            return FAILED;
        } finally {
            stopped.countDown();
        }
    }

    /** The JVM exits when its shutdown hooks have ended, so this one waits for the main thread, up to 15 s after the delay. */
    private static void awaitEnd(CountDownLatch stop, CountDownLatch stopped, long delayMillis) {
        stop.countDown();
        try {
            boolean unused = stopped.await(delayMillis + 15_000, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Makes log4j2 use a file from the class path, unless the user chose one with {@code -Dlog4j2.configurationFile}. To be called
     * before the first logger exists.
     */
    static void logWith(String file) {
        String property = "log4j2.configurationFile";
        if (System.getProperty(property) == null) {
            System.setProperty(property, "classpath:" + file);
        }
    }
}
