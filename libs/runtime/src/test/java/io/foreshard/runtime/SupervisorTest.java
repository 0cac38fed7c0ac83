package io.foreshard.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SupervisorTest {

    private static final Duration OFTEN = Duration.ofMillis(1);
    private static final Duration RARELY = Duration.ofDays(1);

    private final Resources resources = new Resources();
    private final AtomicLong nanos = new AtomicLong();
    private final Supervisor supervisor = new Supervisor(resources, nanos::get, List.of(IllegalStateException.class));
    private final Semaphore rounds = new Semaphore(0);
    private final CompletableFuture<Throwable> uncaught = new CompletableFuture<>();

    @AfterEach
    void stop() {
        resources.close();
    }

    private void recordUncaught() {
        Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> uncaught.complete(error));
    }

    @Test
    void anOutageIsNamedButIsNoReasonToRestart() throws InterruptedException {
        Task.Round failing = () -> {
            rounds.release();
            throw new IllegalStateException("no answer about alice");
        };
        supervisor.start(Task.every("sweeper", OFTEN, failing).failureMeans("old copies stay"));
        assertTrue(rounds.tryAcquire(3, 30, SECONDS));
        assertEquals(new ProbeResult(List.of(), List.of("task sweeper: old copies stay")), supervisor.health());
        assertEquals(supervisor.health(), supervisor.readiness());
        assertTrue(supervisor.metrics().contains("foreshard_task_state{state=\"failing\",task=\"sweeper\"} 1\n"));
    }

    @Test
    void aTaskThatDoesAPartOfItsWorkIsNotHealthyAndLeavesTheProcessReady() throws InterruptedException {
        DeferredFailure refusal = new DeferredFailure();
        refusal.add(new IllegalStateException("one copy is refused"));
        for (Map.Entry<String, Runnable> failing : Map.<String, Runnable>of(
                        "secrets", CurrentTask::reportFailure, "set-aside", refusal::throwIfAny)
                .entrySet()) {
            Semaphore begun = new Semaphore(0);
            supervisor.start(Task.every(failing.getKey(), OFTEN, () -> {
                begun.release();
                failing.getValue().run();
            }));
            assertTrue(begun.tryAcquire(2, 30, SECONDS));
        }
        assertEquals(2, supervisor.health().doubts().size());
        assertEquals(ProbeResult.FINE, supervisor.readiness());
    }

    @Test
    void aFailingTaskWhoseNextRoundHangsNeverTurnsHealthy() throws InterruptedException {
        AtomicBoolean first = new AtomicBoolean(true);
        Task.Round failingThenHanging = () -> {
            if (first.getAndSet(false)) {
                throw new IllegalStateException("an outage");
            }
            rounds.release();
            new Semaphore(0).acquire();
        };
        RunningTask task = supervisor.start(
                Task.every("sweeper", OFTEN, failingThenHanging).failureMeans("old copies stay"));
        assertTrue(rounds.tryAcquire(30, SECONDS));

        nanos.addAndGet(Duration.ofMinutes(2).toNanos());
        assertEquals(TaskState.FAILING, task.state());

        nanos.set(Duration.ofDays(1).toNanos());
        assertEquals(new ProbeResult(List.of(), List.of("task sweeper hangs: old copies stay")), supervisor.health());
        assertEquals(supervisor.health(), supervisor.readiness());
        assertTrue(supervisor.metrics().contains("foreshard_task_state{state=\"hanging\",task=\"sweeper\"} 1\n"));
        assertTrue(supervisor.metrics().contains("foreshard_task_progress_age_seconds{task=\"sweeper\"} 86400\n"));
    }

    @Test
    void aLoopIsFailingUntilItsNextProgressAndHangsWithoutAny() throws InterruptedException {
        Semaphore next = new Semaphore(0);
        Runnable loop = () -> {
            for (Runnable step : List.<Runnable>of(CurrentTask::reportFailure, CurrentTask::reportProgress)) {
                step.run();
                rounds.release();
                next.acquireUninterruptibly();
            }
        };
        RunningTask task = supervisor.startLoop("intake", loop, () -> next.release(2));
        assertTrue(rounds.tryAcquire(30, SECONDS));
        assertEquals(TaskState.FAILING, task.state());

        next.release();
        assertTrue(rounds.tryAcquire(30, SECONDS));
        assertEquals(ProbeResult.FINE, supervisor.health());

        nanos.addAndGet(Duration.ofMinutes(10).toNanos());
        assertEquals(TaskState.HANGING, task.state());
        assertFalse(task.hasEnded());
        assertTrue(supervisor.health().passes());
    }

    @Test
    void aTaskHangsWhileNoneOfTheWorkThatItHasDelegatedEnds() throws InterruptedException {
        Queue<Runnable> otherThread = new ConcurrentLinkedQueue<>();
        AtomicBoolean first = new AtomicBoolean(true);
        RunningTask task = supervisor.start(Task.every("sweeper", RARELY, () -> {
            if (first.getAndSet(false)) {
                CurrentTask.delegate(otherThread::add, () -> {});
                CurrentTask.delegate(otherThread::add, () -> {});
            }
            CurrentTask.reportProgress();
            rounds.release();
        }));
        assertTrue(rounds.tryAcquire(30, SECONDS));

        nanos.addAndGet(Duration.ofMinutes(10).toNanos());
        task.wake();
        assertTrue(rounds.tryAcquire(30, SECONDS));
        assertEquals(TaskState.HANGING, task.state());
        assertEquals(Duration.ofMinutes(10), task.sinceProgress());
        assertEquals(ProbeResult.FINE, supervisor.readiness());

        otherThread.remove().run();
        assertEquals(ProbeResult.FINE, supervisor.health(), "a queue that advances does not hang");
        otherThread.remove().run();
        nanos.addAndGet(Duration.ofMinutes(10).toNanos());
        task.wake();
        assertTrue(rounds.tryAcquire(30, SECONDS));
        assertEquals(ProbeResult.FINE, supervisor.health());
    }

    @Test
    void anErrorReachesTheHandlerAndFailsTheHealth() throws Exception {
        supervisor.start(Task.every("sweeper", OFTEN, () -> {
            recordUncaught();
            throw new OutOfMemoryError("planted");
        }));
        assertInstanceOf(OutOfMemoryError.class, uncaught.get(30, SECONDS));
        assertFalse(supervisor.readiness().passes());
        assertFalse(supervisor.health().passes());
    }

    @Test
    void aLoopThatReturnsUnaskedIsDead() throws Exception {
        RunningTask task = supervisor.startLoop("intake", this::recordUncaught);
        assertInstanceOf(Error.class, uncaught.get(30, SECONDS));
        assertEquals(TaskState.DEAD, task.state());
    }

    @Test
    void aStartThatThrowsIsDead() throws Exception {
        supervisor.startOnce("startup", () -> {
            recordUncaught();
            throw new ArithmeticException("planted");
        });
        assertInstanceOf(ArithmeticException.class, uncaught.get(30, SECONDS).getCause());
        assertFalse(supervisor.health().passes());
    }

    @Test
    void tasksThatCompleteOrAreStoppedAreHealthy() throws Exception {
        CompletableFuture<Thread> starter = new CompletableFuture<>();
        supervisor.startOnce("startup", () -> starter.complete(Thread.currentThread()));
        starter.get(30, SECONDS).join();
        RunningTask loop = supervisor.startLoop("intake", rounds::acquireUninterruptibly, rounds::release);
        resources.close();
        assertEquals(TaskState.STOPPED, loop.state());
        assertEquals(ProbeResult.FINE, supervisor.health());
    }

    @Test
    void aTaskCanBeWokenWhileAnotherHangs() throws InterruptedException {
        supervisor.start(Task.every("hanging", OFTEN, new Semaphore(0)::acquire));
        RunningTask task = supervisor.start(Task.every("mover", RARELY, rounds::release));
        assertTrue(rounds.tryAcquire(30, SECONDS));
        task.wake();
        assertTrue(rounds.tryAcquire(30, SECONDS));
    }

    @Test
    void twoTasksCannotShareAName() {
        Task task = Task.every("mover", RARELY, () -> {});
        supervisor.start(task);
        assertThrows(IllegalArgumentException.class, () -> supervisor.start(task));
    }
}
