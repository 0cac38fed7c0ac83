package io.foreshard.sidecar.routing;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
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
    void tasksThatWaitForABatchUnderWayLeaveAlthoughItNeverEnds() throws InterruptedException {
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        CountDownLatch others = new CountDownLatch(20);
        try (BatchWorkerPool<Runnable> pool = new BatchWorkerPool<Runnable>(
                        "test", WORKERS, 100, 100, batch -> batch.forEach(Runnable::run))
                .committingInGroups()) {
            assertTrue(pool.offer(() -> {
                started.countDown();
                Uninterruptibles.awaitUninterruptibly(released);
            }));
            assertTrue(started.await(30, SECONDS));
            for (int i = 0; i < 20; i++) {
                assertTrue(pool.offer(others::countDown));
            }

            assertTrue(others.await(30, SECONDS));
        } finally {
            released.countDown();
        }
    }

    private static void meet(CountDownLatch together) {
        together.countDown();
        Uninterruptibles.awaitUninterruptibly(together);
    }
}
