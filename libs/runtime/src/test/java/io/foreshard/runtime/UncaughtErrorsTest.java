package io.foreshard.runtime;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that the failures of timers and callbacks reach the handler of their thread. */
class UncaughtErrorsTest {

    private final RuntimeException defect = new IllegalStateException("a defect");
    private final List<Throwable> reported = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer = DaemonThreads.timer(1, task -> {
        Thread thread = DaemonThreads.of("timer", task);
        thread.setUncaughtExceptionHandler((failed, failure) -> reported.add(failure));
        return thread;
    });

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    private void fail() {
        throw defect;
    }

    private List<Throwable> reportedAfter(Runnable work) throws Exception {
        timer.submit(work).get(30, SECONDS);
        return reported;
    }

    @Test
    void aTimerReportsTheExceptionOfEveryKindOfTask() throws Exception {
        timer.execute(this::fail);
        var unusedOnce = timer.schedule(this::fail, 0, MILLISECONDS);
        var unusedRepeated = timer.scheduleWithFixedDelay(this::fail, 0, 1, MILLISECONDS);

        assertEquals(List.of(defect, defect, defect), reportedAfter(() -> {}));
    }

    @Test
    void theExceptionOfACallbackIsReportedAndThatOfItsWorkIsNot() throws Exception {
        List<Throwable> failures = reportedAfter(() -> {
            Callbacks.whenDone(CompletableFuture.failedFuture(new ArithmeticException()), (result, failure) -> fail());
            Callbacks.onSuccess(CompletableFuture.completedFuture(1), result -> fail());
            Callbacks.onSuccess(CompletableFuture.failedFuture(new ArithmeticException()), result -> fail());
        });

        assertEquals(List.of(defect, defect), failures);
    }

    @Test
    void workThatNothingWaitsForIsReported() throws Exception {
        List<Throwable> failures = reportedAfter(() -> {
            Callbacks.reportFailureOf(CompletableFuture.failedFuture(defect));
            Callbacks.reporting(this::fail).run();
        });

        assertEquals(List.of(defect, defect), failures);
    }

    @Test
    void callbacksThatNestTooDeeplyDoNotEndTheProcess() throws Exception {
        StackOverflowError overflow = new StackOverflowError();
        List<Throwable> failures =
                reportedAfter(() -> Callbacks.onSuccess(CompletableFuture.completedFuture(1), result -> {
                    throw overflow;
                }));

        assertSame(
                overflow,
                assertInstanceOf(RuntimeException.class, failures.get(0)).getCause());
    }

    @Test
    void anUncaughtExceptionIsCounted() {
        long before = count();
        UncaughtErrors.handle(Thread.currentThread(), defect);
        assertEquals(before + 1, count());
    }

    private static long count() {
        return Long.parseLong(
                UncaughtErrors.metric().replaceAll("(?s).*\\nforeshard_uncaught_exceptions_total (\\d+)\\n", "$1"));
    }
}
