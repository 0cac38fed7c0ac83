package io.foreshard.sidecar.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.sidecar.policy.FirstHomeQueue.Search;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class FirstHomeQueueTest {

    private static final Home HOME = new Home(new PartitionId("eu-1"), 7);

    private final BlockingQueue<Search<String, String>> begun = new LinkedBlockingQueue<>();
    private final Semaphore mayReturn = new Semaphore(0);

    /** Has one thread, which stays in each search until the test lets it go, and room for one more search. */
    private FirstHomeQueue<String, String> queue(Duration timeout) {
        return new FirstHomeQueue<>("test", new FirstHomeQueue.Limits(1, 1, 1, timeout), batch -> {
            begun.addAll(batch);
            mayReturn.acquireUninterruptibly();
        });
    }

    @Test
    void requestsOfOneCustomerShareASearchUntilItEnds() throws Exception {
        mayReturn.release(2);
        try (var queue = queue(Duration.ofMinutes(1))) {
            CompletableFuture<Home> first = queue.join("ann", "cart");
            CompletableFuture<Home> second = queue.join("ann", "profile");
            Search<String, String> search = begun.take();
            search.home().complete(HOME);

            assertEquals(List.of(HOME, HOME), List.of(first.get(), second.get()));
            assertEquals(Set.of("cart", "profile"), search.requests());
            assertFalse(queue.join("ann", "orders").isDone());
            assertEquals(Set.of("orders"), begun.take().requests());
        }
    }

    @Test
    void aFullQueueRefusesAtOnceAndASearchThatHasTimedOutIsNotRun() throws Exception {
        try (var queue = queue(Duration.ofSeconds(1))) {
            var _ = queue.join("ann", "cart");
            assertEquals("ann", begun.take().key());
            CompletableFuture<Home> queued = queue.join("bob", "cart");

            assertInstanceOf(
                    RejectedExecutionException.class, queue.join("eve", "cart").exceptionNow());
            assertInstanceOf(
                    TimeoutException.class,
                    assertThrows(ExecutionException.class, queued::get).getCause());
            mayReturn.release(2);
            assertNull(begun.poll(200, TimeUnit.MILLISECONDS));
        }
    }
}
