package io.foreshard.partitions.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BatchQueueTest {

    private static final int CONNECTIONS = 4;

    private final AtomicLong nanos = new AtomicLong();
    private final Semaphore copying = new Semaphore(0);
    private final CountDownLatch copied = new CountDownLatch(1);
    private final BatchQueue<String, String> single = new BatchQueue<>(
            "test", 1, CONNECTIONS, this::send, () -> new IllegalStateException("overloaded"), nanos::get);

    /** A copy takes until the end of the test allows it; everything else is answered immediately. */
    private List<String> send(List<String> calls) {
        if (calls.contains("copy")) {
            copying.release();
            try {
                copied.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
        return calls;
    }

    @AfterEach
    void close() {
        copied.countDown();
        single.close();
    }

    @Test
    void anUrgentCallDoesNotWaitForTheCopiesOfOthers() throws Exception {
        List<CompletableFuture<String>> copies = copies();
        assertEquals("freeze", single.call("freeze", true).get(60, TimeUnit.SECONDS));
        assertFalse(copies.stream().anyMatch(CompletableFuture::isDone));
    }

    @Test
    void whatHadToWaitForAConnectionIsSentInTheEnd() throws Exception {
        List<CompletableFuture<String>> copies = copies();
        copied.countDown();
        for (CompletableFuture<String> copy : copies) {
            assertEquals("copy", copy.get(60, TimeUnit.SECONDS));
        }
    }

    @Test
    void aServerThatHangsLetsCallsWaitButNoTasks() throws Exception {
        List<CompletableFuture<String>> calls = IntStream.range(0, 2_000)
                .mapToObj(i -> single.call("copy", true))
                .toList();
        assertTrue(single.waitingTasks() <= CONNECTIONS, () -> single.waitingTasks() + " tasks");
        copied.countDown();
        for (CompletableFuture<String> call : calls) {
            assertEquals("copy", call.get(60, TimeUnit.SECONDS));
        }
    }

    @Test
    void aBusyServerGetsCallsTogetherAlthoughConnectionsAreFree() throws Exception {
        int calls = 40;
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        Function<List<String>, List<String>> server = batch -> {
            sizes.add(batch.size());
            return send(batch);
        };
        try (var shared = new BatchQueue<>("test", 64, 2 * calls, server, IllegalStateException::new, nanos::get)) {
            for (int i = 0; i < calls; i++) {
                var _ = shared.call("copy", true);
                LockSupport.parkNanos(500_000);
            }
            // The queue's lock keeps the time from passing while a batch is being taken.
            synchronized (shared) {
                nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(10));
            }
            // None is answered, and all leave nevertheless.
            Await.atMost(Duration.ofMinutes(1))
                    .until(
                            sizes::toString,
                            () -> sizes.stream().mapToInt(size -> size).sum() == calls);
            assertTrue(sizes.size() <= 8, sizes::toString);
        }
    }

    /** More than there are connections; they have taken all that they may when this returns. */
    private List<CompletableFuture<String>> copies() throws InterruptedException {
        List<CompletableFuture<String>> copies = IntStream.range(0, 5 * CONNECTIONS)
                .mapToObj(i -> single.call("copy", false))
                .toList();
        copying.acquire(CONNECTIONS - 1);
        assertFalse(copying.tryAcquire(100, TimeUnit.MILLISECONDS), "one connection stays free");
        return copies;
    }
}
