package io.foreshard.sidecar.routing;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.foreshard.servers.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class BatchWorkerPoolTest {

    private static final int WORKERS = 4;

    /** Each task waits for all others, so none ends if one stays in the queue while a worker sleeps. */
    @Test
    void noTaskWaitsWhileAWorkerIsIdle() throws InterruptedException {
        try (BatchWorkerPool<CountDownLatch> pool =
                new BatchWorkerPool<>("test", WORKERS, WORKERS, 1, batch -> meet(batch.get(0)))) {
            for (int round = 0; round < 20; round++) {
                CountDownLatch together = new CountDownLatch(WORKERS);
                synchronized (pool) { // all tasks arrive before the first worker wakes
                    for (int i = 0; i < WORKERS; i++) {
                        assertTrue(pool.offer(together));
                    }
                }
                assertTrue(together.await(30, SECONDS), "round " + round);
            }
        }
    }

    /** A store that has stopped answering one batch must still get the others, which may concern other items. */
    @Test
    void aTaskWaitsForALargeBatchUnderWayButOnlyForMoments() throws Exception {
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        CompletableFuture<Long> doneAtNanos = new CompletableFuture<>();
        try (BatchWorkerPool<Runnable> pool = new BatchWorkerPool<Runnable>(
                        "grouping", WORKERS, 100, 100, batch -> batch.forEach(Runnable::run))
                .committingInGroups()) {
            Runnable blocking = () -> {
                started.countDown();
                Uninterruptibles.awaitUninterruptibly(released);
            };
            Runnable later = () -> doneAtNanos.complete(System.nanoTime());
            awaitIdleWorkers("grouping");
            long beganAtNanos = System.nanoTime();
            synchronized (pool) { // they form one batch
                for (int i = 0; i < 8; i++) {
                    assertTrue(pool.offer(blocking));
                }
            }
            assertTrue(started.await(30, SECONDS));
            assertTrue(pool.offer(later));

            assertTrue(doneAtNanos.get(30, SECONDS) - beganAtNanos >= MILLISECONDS.toNanos(10));
        } finally {
            released.countDown();
        }
    }

    /** A worker that is still starting sees the first batch too. Having lost that to another, it takes the next task without waiting. */
    private static void awaitIdleWorkers(String pool) {
        Await.atMost(Duration.ofSeconds(30)).until("all workers wait", () -> countIdleWorkers(pool) == WORKERS);
    }

    private static long countIdleWorkers(String pool) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(pool + "-") && thread.getState() == Thread.State.WAITING)
                .count();
    }

    private static void meet(CountDownLatch together) {
        together.countDown();
        Uninterruptibles.awaitUninterruptibly(together);
    }
}
